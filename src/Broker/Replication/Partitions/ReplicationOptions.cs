using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The broker's configuration of replication, with Kafka's defaults.</summary>
public sealed record ReplicationOptions
{
    /// <summary>node.id.</summary>
    public required int BrokerId { get; init; }

    /// <summary>The listener that brokers use among themselves (inter.broker.listener.name).</summary>
    public required string InterBrokerListener { get; init; }

    /// <summary>replica.lag.time.max.ms.</summary>
    public long ReplicaLagTimeMaxMs { get; init; } = 30_000;

    /// <summary>replica.fetch.wait.max.ms.</summary>
    public int ReplicaFetchWaitMaxMs { get; init; } = 500;

    /// <summary>replica.fetch.min.bytes.</summary>
    public int ReplicaFetchMinBytes { get; init; } = 1;

    /// <summary>replica.fetch.max.bytes, of one partition.</summary>
    public int ReplicaFetchMaxBytes { get; init; } = 1024 * 1024;

    /// <summary>True if replica.fetch.max.bytes is set explicitly. Otherwise a fetcher raises the limit by itself on a
    /// link with a long round trip.</summary>
    public bool HasFixedFetchSize { get; init; }

    /// <summary>replica.fetch.response.max.bytes.</summary>
    public int ReplicaFetchResponseMaxBytes { get; init; } = 10 * 1024 * 1024;

    /// <summary>replica.fetch.backoff.ms: the pause of a partition after a fetch error.</summary>
    public int ReplicaFetchBackoffMs { get; init; } = 1000;

    /// <summary>replica.socket.timeout.ms.</summary>
    public int ReplicaSocketTimeoutMs { get; init; } = 30_000;

    /// <summary>The backoff before a follower retries an unreachable leader.</summary>
    /// <remarks>Not a Kafka config. It is short because a refused connection is cheap, and a restarted leader should be
    /// found quickly.</remarks>
    public const int UnreachableRetryMs = 50;

    /// <summary>replica.high.watermark.checkpoint.interval.ms.</summary>
    public long CheckpointIntervalMs { get; init; } = 5000;

    /// <summary>log.retention.check.interval.ms.</summary>
    public long RetentionCheckIntervalMs { get; init; } = 300_000;

    /// <summary>The interval in which logs that have outgrown their size limit get an early retention check.</summary>
    public long SizeCheckIntervalMs { get; init; } = long.MaxValue;

    /// <summary>producer.id.expiration.check.interval.ms.</summary>
    public long ProducerIdCheckIntervalMs { get; init; } = 600_000;

    /// <summary>True if replica.selector.class sends consumers to a replica in their rack (KIP-392).</summary>
    public bool HasRackAwareReads { get; init; }

    /// <summary>fetch.max.bytes.</summary>
    public int FetchMaxBytes { get; init; } = 55 * 1024 * 1024;

    /// <summary>max.incremental.fetch.session.cache.slots.</summary>
    public int FetchSessionCacheSlots { get; init; } = 1000;

    /// <summary>replication.quota.window.num and replication.quota.window.size.seconds.</summary>
    public QuotaWindows ThrottleWindows { get; init; } = QuotaWindows.Default;

    /// <summary>The idle time after which a fetch session may be evicted.</summary>
    public const long FetchSessionEvictionMs = 120_000;
}
