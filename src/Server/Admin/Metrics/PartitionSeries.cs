using KRaftSharp.Broker.Node;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Chooses the topics that have series for each partition.</summary>
internal static class PartitionSeries
{
    /// <remarks>An alert of docs/alerts.yml reads those of dead-letter topics, so they always stay.</remarks>
    public static Predicate<string> Of(KafkaNode node) => node.Config.GetBool(OwnConfigs.MetricsPartitions)
        ? static _ => true
        : static topic =>
            topic.EndsWith(".dlq", StringComparison.Ordinal) || topic.StartsWith("dlq.", StringComparison.Ordinal);
}
