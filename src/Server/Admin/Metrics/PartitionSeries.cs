using KRaftSharp.Broker.Node;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Chooses the topics whose metrics have a series for each partition. A node with many partitions can turn
/// these series off with <c>kraftsharp.metrics.partitions.enable</c>.</summary>
internal static class PartitionSeries
{
    /// <remarks>Dead-letter topics always keep their series, because an alert of docs/alerts.yml reads them.</remarks>
    public static Predicate<string> Of(KafkaNode node) => node.Config.GetBool(OwnConfigs.MetricsPartitions)
        ? static _ => true
        : static topic =>
            topic.EndsWith(".dlq", StringComparison.Ordinal) || topic.StartsWith("dlq.", StringComparison.Ordinal);
}
