using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Liveness;

/// <summary>The last pulse of each node, and the rules that declare a node silent or running.
/// <see cref="SilenceDetector"/> explains the mechanism.</summary>
/// <remarks>
/// <para>A node is a suspect when this node has not heard it for the timeout, and silent when a majority of the voters
/// suspects it. It is lost when its connections have closed, and absent when it is lost or has missed three
/// pulses.</para>
/// <para>If most brokers go absent together, the network is the likely cause, and fencing them would help nobody. Such
/// brokers are a crowd, and get more time. A node that sends no pulses is never in the table.</para>
/// </remarks>
internal sealed class PulseTable(int nodeId, SilenceTimeout timeout)
{
    private const int FreshTicks = 2;

    // A node is absent after three missed pulses in a row. By then, a node that runs has also replaced a broken
    // connection.
    private const int WaveringTicks = 3;

    // TCP doubles its pause between retries. So after an outage of the network, the last connection can resume much
    // later than the first. A crowd of absent brokers therefore gets this multiple of its common silence as extra time.
    private const int RetransmitFactor = 2;

    // A node leaves the table after 20 timeouts. Kafka's own timeouts have dealt with it long before.
    private const int ForgottenTicks = 160;

    private readonly SortedList<int, Entry> _entries = [];

    // Silence is counted in ticks, not by the clock, so that a pause of this node is not blamed on the others.
    private long _ticks;

    /// <summary>True if this node is a broker too. It then counts as one of the brokers that are present.</summary>
    public bool IsBroker { get; set; }

    /// <summary>The nodes that this node has not heard within their timeout or its own.</summary>
    public int[] Suspects { get; private set; } = [];

    /// <summary>The nodes that this node hears, on a connection that is open or should soon be again.</summary>
    public int[] Connected => [.. _entries.Values.Where(IsConnected).Select(static entry => entry.Id)];

    /// <summary>True if no node has lost its connections or missed several pulses.</summary>
    public bool HearsAll => !_entries.Values.Any(entry => IsAbsent(entry, entry));

    private IEnumerable<Entry> Brokers => _entries.Values.Where(static entry => entry.Pulse.BrokerEpoch >= 0);

    /// <summary>Records a pulse. Returns the silence that it ends, in milliseconds.</summary>
    /// <param name="connectionId">The incoming connection, or null for a response.</param>
    public long Add(Pulse pulse, long nowMs, long? connectionId = null)
    {
        long silenceMs = _entries.TryGetValue(pulse.NodeId, out Entry? last) ? SilenceMs(last) : 0;
        _entries[pulse.NodeId] = new Entry(pulse, _ticks, nowMs) { ConnectionId = connectionId ?? last?.ConnectionId };
        if (Suspects.Contains(pulse.NodeId))
        {
            Suspects = [.. Suspects.Where(id => id != pulse.NodeId)];
        }

        return silenceMs;
    }

    /// <summary>Records the end of an incoming connection. Returns true if a node sent its pulses on it.</summary>
    public bool OnClosed(long connectionId)
    {
        Entry? entry = _entries.Values.FirstOrDefault(entry => entry.ConnectionId == connectionId);
        entry?.ConnectionId = null;
        return entry is not null && OnFailed(entry.Id);
    }

    /// <summary>Records that a pulse did not reach a node. Returns true if that was its last connection.</summary>
    public bool OnFailed(int id)
    {
        if (_entries.GetValueOrDefault(id) is not { ConnectionId: null, IsLost: false } entry)
        {
            return false;
        }

        entry.IsLost = true;
        if (entry.Pulse.BrokerEpoch >= 0 && CrowdOf(entry) is { IsMajority: true, Absent.Length: > 1 } crowd)
        {
            // Most brokers have lost their connections together. It is unlikely that they all died in the same moment,
            // so they count as connected for a few more ticks, in which they can reconnect.
            Array.ForEach(crowd.Absent, other => other.ReconnectsUntilTick = _ticks + WaveringTicks);
        }

        return true;
    }

    public void Tick()
    {
        _ticks++;
        foreach (Entry entry in _entries.Values.Where(entry => _ticks - entry.Tick > ForgottenTicks).ToArray())
        {
            _entries.Remove(entry.Id);
        }

        Suspects = [.. _entries.Values.Where(IsSuspect).Select(static entry => entry.Id)];
        foreach (Entry entry in Brokers.Where(entry => IsAbsent(entry, entry)))
        {
            if (CrowdOf(entry) is { IsMajority: true } crowd)
            {
                long gapTicks = _ticks - crowd.Absent.Max(static other => other.Tick);
                entry.InCrowdUntilTick = Math.Max(entry.InCrowdUntilTick, _ticks + (RetransmitFactor * gapTicks));
            }
        }
    }

    /// <summary>Returns the suspects that a majority of the voters suspects too. One voter never suffices, because
    /// its own link or socket thread may be the cause.</summary>
    public SilentNode[] Confirmed(VoterSet voters) => Suspects.Length == 0 ? [] :
    [
        .. from suspect in Suspects
           where voters.All.Count(voter => Agrees(voter.Id, suspect)) >= Witnesses(voters)
           let last = _entries[suspect]
           select new SilentNode(
               suspect, last.Pulse.BrokerEpoch, last.Pulse.LeaderEpoch, last.AtMs + (last.Pulse.TimeoutMs / 2))
           {
               TimeoutMs = TimeoutMs(last),
               IsOneOfMany = _ticks <= last.InCrowdUntilTick,
               Unheard = [.. Brokers.Where(other => IsAbsent(other, last)).Select(static other => other.Id)],
           },
    ];

    /// <summary>Returns the nodes whose pulses show that they run. If such a node refuses a connection, the cause is a
    /// firewall or a wrong address, and the refusal must not count as its death. A process that really ends closes its
    /// connections to all voters.</summary>
    public int[] Running(VoterSet voters) =>
    [
        .. from entry in _entries.Values
           where IsConnected(entry) || voters.All.Count(voter => HasLost(voter.Id, entry.Id)) < voters.Majority
               || IsLostWithAllOthers(entry)
           select entry.Id,
    ];

    /// <summary>Returns the number of voters that must miss a node before it is replaced.</summary>
    public static int Witnesses(VoterSet voters) => Math.Max(voters.Majority, 2);

    private bool Agrees(int voter, int suspect) => voter == nodeId || (_entries.TryGetValue(voter, out Entry? entry)
        && _ticks - entry.Tick <= FreshTicks && entry.Pulse.Suspects.Contains(suspect));

    // Tests if a voter has lost its connection to a node. A voter that sends no list of its connections counts as
    // having lost it.
    private bool HasLost(int voter, int id) =>
        voter != id && _entries.GetValueOrDefault(voter)?.Pulse.Connected.Contains(id) != true;

    // True if this broker and all other brokers went absent together. The cause may be a firewall, and no broker could
    // take over anyway, so the broker still counts as running.
    private bool IsLostWithAllOthers(Entry entry) =>
        entry.Pulse.BrokerEpoch >= 0 && CrowdOf(entry) is { Present: 0, Absent.Length: > 1 };

    /// <summary>Returns the brokers that went absent with this one, or within a timeout before it, and the number of
    /// brokers that are still present.</summary>
    private Crowd CrowdOf(Entry entry) => new(
        [
            .. Brokers.Where(other =>
                IsAbsent(other, entry) && SilenceMs(other) - SilenceMs(entry) <= TimeoutMs(entry)),
        ],
        Brokers.Count(other => !IsAbsent(other, entry)) + (IsBroker ? 1 : 0));

    // All nodes are measured by the timeout of the node that is being judged, because the timeouts of the others may
    // have grown.
    private bool IsAbsent(Entry entry, Entry judged) =>
        entry.IsLost || SilenceMs(entry) >= (long)TimeoutMs(judged) / SilenceTimeout.TicksPerTimeout * WaveringTicks;

    private bool IsConnected(Entry entry) =>
        (!entry.IsLost || _ticks <= entry.ReconnectsUntilTick) && !IsSuspect(entry);

    private bool IsSuspect(Entry entry) => SilenceMs(entry) > TimeoutMs(entry);

    private int TimeoutMs(Entry entry) => Math.Max(entry.Pulse.TimeoutMs, timeout.CurrentMs);

    private long SilenceMs(Entry entry) => (_ticks - entry.Tick) * timeout.TickMs;

    private readonly record struct Crowd(Entry[] Absent, int Present)
    {
        public bool IsMajority => Absent.Length > Present;
    }

    private sealed record Entry(Pulse Pulse, long Tick, long AtMs)
    {
        public int Id => Pulse.NodeId;

        /// <summary>The open connection on which the node sends its pulses.</summary>
        public long? ConnectionId { get; set; }

        /// <summary>True if the connections have closed since the pulse.</summary>
        public bool IsLost { get; set; }

        /// <summary>Set when most brokers have lost their connections together. Up to this tick, the node still counts
        /// as connected.</summary>
        public long ReconnectsUntilTick { get; set; } = -1;

        /// <summary>Set when most brokers have gone absent together. Up to this tick, the node's silence is reported as
        /// one of many, which points to the network.</summary>
        public long InCrowdUntilTick { get; set; } = -1;
    }
}
