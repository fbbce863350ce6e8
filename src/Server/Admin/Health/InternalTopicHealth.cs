using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Warns of the cluster's own topics whose settings can lose their records.</summary>
internal static class InternalTopicHealth
{
    private const string NoLimit = "-1";

    /// <summary>Compares the topics with the configs of a broker. Returns null if all are right.</summary>
    public static IReadOnlyList<TopicFault>? FaultsOf(KafkaNode node)
    {
        (MetadataImage image, NodeConfig config) = (node.Image, node.Config);
        TopicFault[] faults =
        [
            .. from name in TopicDefaults.OwnTopics
               where config.IsBroker
               from text in Check(name, image, config)
               select new TopicFault(name, text),
        ];
        return faults.Length > 0 ? faults : null;
    }

    public static IEnumerable<HealthReason> Reasons(IEnumerable<TopicFault> reported)
    {
        TopicFault[] faults = [.. reported.Where(fault => !fault.IsMissing).Distinct()];
        if (faults.Length > 0)
        {
            string[] topics = [.. faults.Select(fault => fault.Topic).Distinct()];
            string message = $"The settings of {string.Join(", ", topics)} can lose records";
            yield return HealthCodes.InternalTopics.Finding(message, topics) with
            {
                Details = [.. faults.Select(fault => fault.Text), HealthCodes.InternalTopics.Remedy],
            };
        }
    }

    private static IEnumerable<string> Check(string name, MetadataImage image, NodeConfig config)
    {
        // The replication factor of some internal topics follows the number of brokers. After a cluster has grown, do
        // not demand more replicas for them than the operator has configured for the offsets topic.
        int brokers = image.Cluster.Brokers.Count;
        int enough = Math.Min(brokers, config.GetInt("offsets.topic.replication.factor"));
        if (!image.Topics.TryGet(name, out TopicImage? topic)
            || TopicDefaults.Of(name, config, enough) is not { } needed)
        {
            yield break;
        }

        EffectiveConfigs effective = new(config.Properties, config.NodeId);
        foreach (var key in needed.Configs.Where(
            key => key.Name is "cleanup.policy" or "retention.ms" or "retention.bytes"))
        {
            string? value = effective.TopicValue(image.Configs, name, key.Name)?.Trim();
            if (value != key.Value && value != NoLimit)
            {
                yield return $"{name} has {key.Name}={value}, which can delete records that are in use. "
                    + $"Run 'kraftsharp configs alter topic {name} --set {key.Name}={key.Value}'.";
            }
        }

        int wanted = Math.Min(needed.ReplicationFactor, brokers);
        if (topic.Partitions.Values.Min(one => (int?)one.Replicas.Length) is { } replicas && replicas < wanted)
        {
            yield return $"{name} has {Amounts.Of(replicas, "replica")} and should have {wanted}. "
                + $"Run 'kraftsharp partitions reassign {name} --replication-factor {wanted} --execute'.";
        }
    }
}
