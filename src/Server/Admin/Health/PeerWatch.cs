using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Finds out which voters and brokers this node reaches, without the help of a controller. Thread-safe.
/// </summary>
/// <remarks>It only informs operators: no fencing and no election depends on it.</remarks>
internal sealed class PeerWatch(KafkaNode node, ITransport toControllers, ITransport toBrokers, TimeProvider time)
    : IMetadataSubscriber, IDisposable
{
    // The probes between the questions of operators give the time at which a node was lost.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    // An idle controller commits a record twice a second.
    private static readonly TimeSpan RecentCommit = TimeSpan.FromMilliseconds(1500);

    private readonly Lock _lock = new();
    private readonly PeerNodes _peers = new(node.Config, toControllers, toBrokers);
    private readonly Dictionary<int, PeerProbe> _probes = [];
    private ITimer? _timer;
    private long _committedAt;
    private bool _isDisposed;

    public void Start()
    {
        node.Subscribe(this);
        _timer = time.CreateTimer(_ => Probe(), null, Period, Period);
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) =>
        Volatile.Write(ref _committedAt, time.GetTimestamp());

    /// <summary>Returns the outage if a node is unreachable and the majority is lost. Nothing fences such a node or
    /// moves its partitions, so it is no use to wait. Completes at once for a node that has responded.</summary>
    public async Task<ControllerOutage?> FindLossOfAsync(int id) =>
        FailingSince(id) is not null && await FindOutageAsync() is { Outage.IsMajorityLost: true } found
            && found.IsUnreachable(id)
            ? found.Outage
            : null;

    /// <summary>Probes all nodes. Takes at most <see cref="PeerProbe.Patience"/>.</summary>
    public async Task<Reachability> LookAsync()
    {
        Dictionary<int, Task<UnreachableNode?>> probes = Probe();
        await Task.WhenAll(probes.Values);
        return Judge(probes);
    }

    /// <summary>Returns a connection to a probed node for requests that would delay the probes, or null.</summary>
    public IRpcChannel? SlowChannelTo(int id)
    {
        lock (_lock)
        {
            return _probes.GetValueOrDefault(id)?.SlowChannel;
        }
    }

    /// <summary>Returns null if a controller listener responds at an address.</summary>
    public async Task<UnreachableNode?> ProbeControllerAsync(PeerEndpoint endpoint)
    {
        using PeerProbe probe = new(toControllers.Open(endpoint, "health"), time);
        return await probe.ProbeAsync();
    }

    /// <summary>Returns null as soon as a leader and a majority have responded, without waiting for the others.
    /// </summary>
    public async Task<Reachability?> FindOutageAsync()
    {
        Dictionary<int, Task<UnreachableNode?>> probes = Probe();
        while (true)
        {
            Task[] open = [.. probes.Values.Where(probe => !probe.IsCompleted)];
            Reachability found = Judge(probes);
            if (found.Outage is null)
            {
                return null;
            }

            if (open.Length == 0)
            {
                return found;
            }

            await Task.WhenAny(open);
        }
    }

    public void Dispose()
    {
        _timer?.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
            Connect([]);
        }
    }

    private long? FailingSince(int id)
    {
        lock (_lock)
        {
            return _probes.GetValueOrDefault(id)?.FailingSince;
        }
    }

    private Reachability Judge(Dictionary<int, Task<UnreachableNode?>> probes)
    {
        int self = node.Config.NodeId;
        int[] voters = [.. node.Quorum.Voters.All.Select(voter => voter.Id)];
        KeyValuePair<int, Task<UnreachableNode?>>[] ended = [.. probes.Where(probe => probe.Value.IsCompleted)];
        long committedAt = Volatile.Read(ref _committedAt);
        long? lostAt = voters.Max(FailingSince);
        return new Reachability(
            self, voters, node.Quorum.HasWorkingLeader ? node.Quorum.Leader.LeaderId : null,
            [self, .. ended.Where(probe => probe.Value.Result is null).Select(probe => probe.Key)],
            [.. ended.Select(probe => probe.Value.Result).OfType<UnreachableNode>().OrderBy(lost => lost.Node)])
        {
            StillCommits = committedAt > lostAt && time.GetElapsedTime(committedAt) < RecentCommit,
            Forgetful = node.Quorum.Wait?.Forgetful ?? [],
            MetadataTimeMs = node.Image.LastTimestampMs is > 0 and long ms ? ms : null,
        };
    }

    private Dictionary<int, Task<UnreachableNode?>> Probe()
    {
        lock (_lock)
        {
            Connect(_isDisposed ? [] : _peers.In(node.Image.Cluster, node.Quorum.Voters));
            return _probes.ToDictionary(probe => probe.Key, probe => probe.Value.ProbeAsync());
        }
    }

    private void Connect(Dictionary<int, (PeerEndpoint Endpoint, ITransport Transport)> peers)
    {
        foreach ((int id, PeerProbe probe) in _probes.ToArray())
        {
            if (!peers.TryGetValue(id, out var peer) || peer.Endpoint != probe.Target)
            {
                _probes.Remove(id);
                probe.Dispose();
            }
        }

        foreach ((int id, (PeerEndpoint endpoint, ITransport transport)) in peers)
        {
            if (!_probes.ContainsKey(id))
            {
                _probes.Add(id, new PeerProbe(transport.Open(endpoint, "health"), time)
                {
                    SlowChannel = transport.Open(endpoint, "samples"),
                });
            }
        }
    }
}
