using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Node;

/// <summary>Builds the options of each node component from the config.</summary>
internal static class NodeOptionsFactory
{
    private const long SizeCheckIntervalMs = 5000;

    public static RaftOptions Raft(NodeConfig config, MetaProperties properties) => new()
    {
        NodeId = config.NodeId,
        DirectoryId = properties.DirectoryId,
        ClusterId = properties.ClusterId,
        Voters = VoterSet.FromEndpoints(config.Voters),
        BootstrapServers = config.BootstrapServers,
        OwnListeners = config.IsController ? config.VoterListeners : [],
        IsBrokerOnly = !config.IsController,
        AutoJoin = config.GetBool("controller.quorum.auto.join.enable"),
        ControllerListenerName = config.ControllerListenerNames[0],
        ElectionTimeoutMs = config.GetInt("controller.quorum.election.timeout.ms"),
        FetchTimeoutMs = AtLeastOne(config, "controller.quorum.fetch.timeout.ms"),
        ElectionBackoffMaxMs = config.GetInt("controller.quorum.election.backoff.max.ms"),
        RequestTimeoutMs = config.GetInt("controller.quorum.request.timeout.ms"),
        RetryBackoffMs = config.GetInt("controller.quorum.retry.backoff.ms"),
        FetchMaxBytes = config.GetInt("controller.quorum.fetch.max.bytes"),
        FetchSnapshotMaxBytes = config.GetInt("controller.quorum.fetch.snapshot.max.bytes"),
        SegmentBytes = (int)(config.TryGetLong("internal.metadata.log.segment.bytes")
            ?? config.GetLong("metadata.log.segment.bytes")),
        SegmentMs = config.GetLong("metadata.log.segment.ms"),
        RetentionBytes = config.GetLong("metadata.max.retention.bytes"),
        RetentionMs = config.GetLong("metadata.max.retention.ms"),
    };

    public static ControllerOptions Controller(
        NodeConfig config, StorableNames names, string clusterId, IReadOnlyList<VersionedRecord> bootstrap) => new()
        {
            NodeId = config.NodeId,
            ClusterId = clusterId,
            BootstrapRecords = bootstrap,
            StaticConfigs = config.Properties,
            BrokerSessionTimeoutMs = config.GetInt("broker.session.timeout.ms"),
            AutoLeaderRebalance = config.GetBool("auto.leader.rebalance.enable"),
            LeaderImbalanceCheckIntervalSeconds = config.GetLong("leader.imbalance.check.interval.seconds"),
            MaxIdleIntervalMs = config.GetInt("metadata.max.idle.interval.ms"),
            UncleanElectionIntervalMs = config.GetLong("unclean.leader.election.interval.ms"),
            InterBrokerListenerName = config.InterBrokerListener,
            InternalTopics = TopicDefaults.OwnTopics,
            RefusalOfName = names.RefusalOf,
            MutationWindows = QuotaWindows.OfSeconds(
                config.GetInt("controller.quota.window.num"), config.GetInt("controller.quota.window.size.seconds")),
            Tokens = new DelegationTokenOptions
            {
                SecretKey = config.GetString("delegation.token.secret.key") ?? "",
                MaxLifetimeMs = config.GetLong("delegation.token.max.lifetime.ms"),
                ExpiryTimeMs = config.GetLong("delegation.token.expiry.time.ms"),
                ExpiryCheckIntervalMs = config.GetLong("delegation.token.expiry.check.interval.ms"),
            },
        };

    public static long? MaxPartitions(NodeConfig config, long? heapBytes) =>
        config.GetInt(OwnConfigs.MaxBrokerPartitions) switch
        {
            > 0 and int configured => configured,
            _ => heapBytes is { } bytes ? PartitionLimit.ForHeap(bytes) : null,
        };

    public static MetadataLoaderOptions Loader(NodeConfig config) => new()
    {
        MaxRecordBytesBetweenSnapshots = config.GetLong("metadata.log.max.record.bytes.between.snapshots"),
        MaxSnapshotIntervalMs = config.GetLong("metadata.log.max.snapshot.interval.ms"),
    };

    public static ReplicationOptions Replication(NodeConfig config) => new()
    {
        BrokerId = config.NodeId,
        InterBrokerListener = config.InterBrokerListener,
        ReplicaLagTimeMaxMs = config.GetLong("replica.lag.time.max.ms"),
        ReplicaFetchWaitMaxMs = AtLeastOne(config, "replica.fetch.wait.max.ms"),
        ReplicaFetchMinBytes = AtLeastOne(config, "replica.fetch.min.bytes"),
        ReplicaFetchMaxBytes = config.GetInt("replica.fetch.max.bytes"),
        HasFixedFetchSize = config.IsSet("replica.fetch.max.bytes"),
        ReplicaFetchResponseMaxBytes = AtLeastOne(config, "replica.fetch.response.max.bytes"),
        ReplicaFetchBackoffMs = config.GetInt("replica.fetch.backoff.ms"),
        ReplicaSocketTimeoutMs = config.GetInt("replica.socket.timeout.ms"),
        CheckpointIntervalMs = config.GetLong("replica.high.watermark.checkpoint.interval.ms"),
        RetentionCheckIntervalMs = config.GetLong("log.retention.check.interval.ms"),
        SizeCheckIntervalMs = config.IsSet("log.retention.check.interval.ms") ? long.MaxValue : SizeCheckIntervalMs,
        ProducerIdCheckIntervalMs = config.GetLong("producer.id.expiration.check.interval.ms"),
        FetchMaxBytes = config.GetInt("fetch.max.bytes"),
        HasRackAwareReads = ReplicaSelectorConfig.IsRackAware(config),
        FetchSessionCacheSlots = config.GetInt("max.incremental.fetch.session.cache.slots"),
        ThrottleWindows = QuotaWindows.OfSeconds(
            config.GetInt("replication.quota.window.num"), config.GetInt("replication.quota.window.size.seconds")),
    };

    public static Func<MetadataImage, FetcherCount> Fetchers(NodeConfig config, NodeEnvironment environment)
    {
        EffectiveConfigs configs = new(config.Properties, config.NodeId);
        int responseBytes = config.GetInt("replica.fetch.response.max.bytes");
        return image =>
        {
            ConfigEntry entry = configs.Broker(image.Configs, BrokerConfigs.All["num.replica.fetchers"]);
            return entry.Source != ConfigSource.Default && int.TryParse(entry.Value, out int count) && count > 0
                ? FetcherCount.Exactly(count)
                : FetcherCount.ForMachine(
                    environment.Cores, environment.HeapLimitBytes, responseBytes, image.Cluster.Brokers.Count);
        };
    }

    /// <summary>Reads the windows of the quotas for clients and connections.</summary>
    public static QuotaWindows ClientWindows(NodeConfig config) =>
        QuotaWindows.OfSeconds(config.GetInt("quota.window.num"), config.GetInt("quota.window.size.seconds"));

    /// <summary>Reads a limit of a fetch between nodes. With 0 or less, each fetch would return at once, and an idle
    /// follower would fetch in a busy loop.</summary>
    private static int AtLeastOne(NodeConfig config, string key) => Math.Max(1, config.GetInt(key));
}
