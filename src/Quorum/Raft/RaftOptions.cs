using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft;

/// <summary>The options of a metadata log replica. The defaults are Kafka's.</summary>
public sealed record RaftOptions
{
    public required int NodeId { get; init; }

    /// <summary>The id of the metadata log directory, from its meta.properties.</summary>
    public required Uuid DirectoryId { get; init; }

    /// <summary>The cluster id. Requests with a different id are rejected.</summary>
    public required string ClusterId { get; init; }

    /// <summary>controller.quorum.voters: the static voters, used until the log has a voter set.</summary>
    public required VoterSet Voters { get; init; }

    /// <summary>controller.quorum.bootstrap.servers: additional endpoints for discovering the leader.</summary>
    public IReadOnlyList<PeerEndpoint> BootstrapServers { get; init; } = [];

    /// <summary>The advertised controller listeners of this node. Empty on a broker.</summary>
    public IReadOnlyList<VoterListener> OwnListeners { get; init; } = [];

    /// <summary>controller.quorum.auto.join.enable: an observing controller adds itself as a voter (KIP-853).</summary>
    public bool AutoJoin { get; init; }

    /// <summary>True on a node without the controller role. Its fetches never count, so they wait for no flush.
    /// </summary>
    public bool IsBrokerOnly { get; init; }

    /// <summary>Returns the name of any partition on this node's disks, or null. A node that has one is not new.
    /// </summary>
    public Func<string?>? FindPartition { get; init; }

    /// <summary>The listener name that selects the endpoint in KIP-853 requests.</summary>
    public string ControllerListenerName { get; init; } = "CONTROLLER";

    /// <summary>controller.quorum.election.timeout.ms: how long to wait for a leader before an election.</summary>
    public int ElectionTimeoutMs { get; init; } = 1000;

    /// <summary>controller.quorum.fetch.timeout.ms: the maximum time without a successful fetch.</summary>
    public int FetchTimeoutMs { get; init; } = 2000;

    /// <summary>controller.quorum.election.backoff.max.ms.</summary>
    public int ElectionBackoffMaxMs { get; init; } = 1000;

    /// <summary>controller.quorum.request.timeout.ms.</summary>
    public int RequestTimeoutMs { get; init; } = 2000;

    /// <summary>controller.quorum.retry.backoff.ms.</summary>
    public int RetryBackoffMs { get; init; } = 20;

    /// <summary>controller.quorum.fetch.max.bytes: the limit of a Fetch response. The first batch may exceed
    /// it.</summary>
    public int FetchMaxBytes { get; init; } = 1024 * 1024;

    /// <summary>controller.quorum.fetch.snapshot.max.bytes: the limit of a FetchSnapshot response.</summary>
    public int FetchSnapshotMaxBytes { get; init; } = 1024 * 1024;

    /// <summary>The maximum time that the leader parks a fetch.</summary>
    public int FetchMaxWaitMs { get; init; } = 500;

    /// <summary>internal.metadata.max.batch.size.in.bytes.</summary>
    public int MaxBatchBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>metadata.log.segment.bytes.</summary>
    public int SegmentBytes { get; init; } = 1024 * 1024 * 1024;

    /// <summary>metadata.log.segment.ms.</summary>
    public long SegmentMs { get; init; } = 7L * 24 * 60 * 60 * 1000;

    /// <summary>metadata.max.retention.bytes, log and snapshots together; negative for no limit.</summary>
    public long RetentionBytes { get; init; } = 100L * 1024 * 1024;

    /// <summary>metadata.max.retention.ms; negative for no limit.</summary>
    public long RetentionMs { get; init; } = 7L * 24 * 60 * 60 * 1000;

    /// <summary>The highest kraft.version of this software.</summary>
    internal const short MaxKRaftVersion = 1;

    /// <summary>Bootstrap servers have no id yet: the first is -2, as in Kafka.</summary>
    internal const int FirstBootstrapId = -2;

    /// <summary>The time without a fetch after which a leader sends BeginQuorumEpoch to a voter again.</summary>
    internal long BeginEpochIntervalMs => Math.Max(FetchTimeoutMs / 2, 1);

    /// <summary>The static voters before a change of the configuration that no leader has confirmed yet.</summary>
    internal VoterSet? FormerVoters { get; init; }

    internal ReplicaKey OwnKey => new(NodeId, DirectoryId);

    /// <summary>This node's entry in a dynamic voter set. Null on a broker, which never votes.</summary>
    internal Voter? OwnVoter => Voter.TryCreate(OwnKey, OwnListeners, ControllerListenerName, 0, MaxKRaftVersion);

    /// <summary>Returns the bootstrap servers that are neither a voter nor this node, with their peer ids.</summary>
    internal IEnumerable<(int Id, PeerEndpoint Server)> ServersBeside(VoterSet voters) => BootstrapServers
        .Select(static (server, index) => (Id: FirstBootstrapId - index, Server: server))
        .Where(one => !voters.All.Any(voter => IsAt(one.Server, voter.Endpoint.Host, voter.Endpoint.Port))
            && !OwnListeners.Any(own => IsAt(one.Server, own.Host, own.Port)));

    /// <summary>Adds the addresses of the other voters to the bootstrap servers.</summary>
    internal RaftOptions WithServers(VoterSet voters) => this with
    {
        BootstrapServers =
        [
            .. BootstrapServers,
            .. voters.All.Where(voter => voter.Id != NodeId).Select(static voter => voter.Endpoint),
        ],
    };

    private static bool IsAt(PeerEndpoint server, string host, int port) =>
        server.Port == port && string.Equals(server.Host, host, StringComparison.OrdinalIgnoreCase);
}
