using System.Globalization;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Clock;

namespace KRaftSharp.Tests.Property.Simulation.Network;

/// <summary>The hosts and their links. Frames are ordered only within a connection, so a request can arrive long after
/// its sender timed out.</summary>
internal sealed class SimNetwork(SimScheduler scheduler, Prng random)
{
    private const string NamePrefix = "sim-";
    private readonly SortedDictionary<int, SimHost> _hosts = [];
    private readonly Dictionary<(int From, int To), SimLink> _links = [];

    public SimScheduler Scheduler => scheduler;

    public Prng Rng => random;

    /// <summary>True if retransmissions back off as in TCP, and a power loss closes no connection: the other end
    /// learns of it only when it sends to the restarted machine. Otherwise both take moments, which fits more faults
    /// into a run.</summary>
    public bool HasTcpPauses { get; set; }

    public IEnumerable<int> HostIds => _hosts.Keys;

    public SimHost Host(int id)
    {
        if (!_hosts.TryGetValue(id, out SimHost? host))
        {
            _hosts.Add(id, host = new SimHost(id));
        }

        return host;
    }

    /// <summary>Hosts are named "sim-ID".</summary>
    public SimHost? Find(string name) =>
        name.StartsWith(NamePrefix, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(NamePrefix.Length), CultureInfo.InvariantCulture, out int id)
        && _hosts.TryGetValue(id, out SimHost? host)
            ? host
            : null;

    public static string NameOf(int id) => string.Create(CultureInfo.InvariantCulture, $"{NamePrefix}{id}");

    public SimLink Link(int from, int to)
    {
        if (!_links.TryGetValue((from, to), out SimLink? link))
        {
            _links.Add((from, to), link = new SimLink());
        }

        return link;
    }

    public bool IsAnyBlocked =>
        _links.Values.Any(link => link.IsBlocked || (link.BlockedPort ?? link.RejectedPort) > 0);

    public bool IsBlocked(int from, int to) => from != to && Link(from, to).IsBlocked;

    public bool IsBlocked(int from, int to, int port) =>
        IsBlocked(from, to) || (from != to && Link(from, to).BlockedPort == port);

    public bool IsRejected(int from, int to, int port) => from != to && Link(from, to).RejectedPort == port;

    /// <summary>Breaks the connections that a host has accepted on a port.</summary>
    public static void Reset(SimHost host, int port) =>
        host.Connections.FindAll(connection => connection.LeadsTo(host, port)).ForEach(static one => one.Break());

    /// <summary>Draws the time that a frame takes.</summary>
    public long DrawDelayTicks(int from, int to)
    {
        if (from == to)
        {
            return random.Between(10, 100) * TimeSpan.TicksPerMicrosecond;
        }

        SimLink link = Link(from, to);
        long ticks = random.Between(link.Delay.MinUs, link.Delay.MaxUs) * TimeSpan.TicksPerMicrosecond;
        if (link.StallsPermille > 0 && random.Below(1000) < link.StallsPermille)
        {
            ticks += random.Below(link.LongestStallMs) * TimeSpan.TicksPerMillisecond;
        }

        return ticks;
    }

    public bool DrawBreak(int from, int to) =>
        from != to && Link(from, to).BreaksPermille is > 0 and int permille && random.Below(1000) < permille;

    /// <summary>Decides at random whether the response to an executed request is lost.</summary>
    public bool DrawLostResponse(int from, int to) => from != to
        && Link(from, to).ResponseLossPermille is > 0 and int permille && random.Below(1000) < permille;

    /// <summary>Restores all links. Blocked frames pass at their next retransmission.</summary>
    public void Heal()
    {
        foreach (SimLink link in _links.Values)
        {
            link.Heal();
        }
    }

    /// <summary>Breaks the connections of a dead process. Reachable peers notice immediately.</summary>
    public void LoseProcess(SimHost host)
    {
        host.Life = null;
        host.Listeners.Clear();
        foreach (SimConnection connection in host.Connections.ToList())
        {
            connection.LoseEnd(host, isSilent: HasTcpPauses && host.IsLosingPower);
        }

        host.IsLosingPower = false;
        host.Connections.Clear();
    }
}
