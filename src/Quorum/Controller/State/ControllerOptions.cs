using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The options of a controller. The defaults are Kafka's.</summary>
public sealed record ControllerOptions
{
    public required int NodeId { get; init; }

    /// <summary>The cluster id. Brokers with a different id are rejected.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The initial records of a new cluster, from the bootstrap snapshot or <see cref="Bootstrap"/>.</summary>
    public IReadOnlyList<VersionedRecord> BootstrapRecords { get; init; } = Bootstrap.LatestProduction;

    /// <summary>The keys that are set explicitly in the node's static configuration.</summary>
    public IReadOnlyDictionary<string, string> StaticConfigs { get; init; } = new Dictionary<string, string>();

    /// <summary>broker.session.timeout.ms: the time without a heartbeat after which a broker is fenced.</summary>
    public int BrokerSessionTimeoutMs { get; init; } = 9000;

    /// <summary>auto.leader.rebalance.enable.</summary>
    public bool AutoLeaderRebalance { get; init; } = true;

    /// <summary>leader.imbalance.check.interval.seconds.</summary>
    public long LeaderImbalanceCheckIntervalSeconds { get; init; } = 300;

    /// <summary>metadata.max.idle.interval.ms: the idle time before a NoOpRecord is written; 0 disables it.</summary>
    public int MaxIdleIntervalMs { get; init; } = 500;

    /// <summary>unclean.leader.election.interval.ms.</summary>
    public long UncleanElectionIntervalMs { get; init; } = 300_000;

    /// <summary>The listener of a broker that liveness probes try first.</summary>
    public string InterBrokerListenerName { get; init; } = "PLAINTEXT";

    /// <summary>The first timeout of a liveness probe.</summary>
    public const int ProbeTimeoutMs = 1000;

    /// <summary>The first backoff after an inconclusive probe.</summary>
    public const int ProbeRetryMs = 20;

    /// <summary>The maximum number of records in one append. Larger decisions are rejected, as in Kafka.</summary>
    public const int MaxRecordsPerDecision = 10_000;

    /// <summary>The topics that brokers create for themselves, also above a <see cref="PartitionLimit"/>.</summary>
    public IReadOnlyList<string> InternalTopics { get; init; } = [];

    /// <summary>Returns the reason why this node's disk cannot store a new topic beside the others, or null.</summary>
    public Func<string, IEnumerable<string>, string?> RefusalOfName { get; init; } = static (_, _) => null;

    /// <summary>controller.quota.window.num and controller.quota.window.size.seconds.</summary>
    public QuotaWindows MutationWindows { get; init; } = QuotaWindows.Default;

    public DelegationTokenOptions Tokens { get; init; } = new();
}
