namespace KRaftSharp.Quorum.Configs;

/// <summary>The configs of the topic <c>__remote_log_metadata</c>, the catalog in which brokers list their segments in
/// the object store (KIP-405). A node's configuration has them after a prefix, by default <c>rlmm.config.</c>.
/// </summary>
public static class CatalogConfigs
{
    public const string Partitions = "remote.log.metadata.topic.num.partitions";
    public const string Factor = "remote.log.metadata.topic.replication.factor";
    public const string MinInSync = "remote.log.metadata.topic.min.isr";
    public const string Retention = "remote.log.metadata.topic.retention.ms";
    public const string Wait = "remote.log.metadata.consume.wait.ms";
    public const string Retry = "remote.log.metadata.initialization.retry.interval.ms";

    public static ConfigTable All { get; } = new(
    [
        new(Partitions, ConfigType.Int, "50", new ConfigValidator.Range(1, 10_000), "Number of partitions."),
        new(Factor, ConfigType.Short, null, new ConfigValidator.Range(1, null), "Number of replicas."),
        new(MinInSync, ConfigType.Short, null, new ConfigValidator.Range(1, null), "Replicas that a write needs."),
        new(Retention, ConfigType.Long, "-1", new ConfigValidator.Range(-1, null), "Time that records are kept."),
        new(Wait, ConfigType.Long, "120000", new ConfigValidator.Range(0, null), "Time limit of a read or a write."),
        new(Retry, ConfigType.Long, "100", new ConfigValidator.Range(0, null), "First pause between two creations."),
    ]);
}
