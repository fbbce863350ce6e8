using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.SchemaRegistry;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Names the validated topics that have a replica on a broker which ignores their settings.</summary>
internal static class ValidationHealth
{
    /// <param name="unable">The brokers that have responded, and run Apache Kafka.</param>
    public static IEnumerable<HealthReason> Reasons(MetadataImage image, IReadOnlyList<int> unable)
    {
        (string Topic, int Broker)[] exposed = unable.Count == 0 ? [] :
        [
            .. from one in LocalRegistry.ValidatedTopics(image)
               from broker in unable
               where image.Topics.TryGet(one.Topic, out TopicImage? topic)
                   && topic.Partitions.Values.Any(partition => partition.Replicas.Contains(broker))
               select (one.Topic, broker),
        ];
        if (exposed.Length > 0)
        {
            string[] topics = [.. exposed.Select(one => one.Topic).Distinct()];
            string brokers = string.Join(", ", exposed.Select(one => one.Broker).Distinct().Order());
            yield return HealthCodes.ValidationSkipped.Finding(
                $"Records can skip the schema validation of {Amounts.Of(topics.Length, "topic")}",
                [.. topics.Take(ClusterHealth.MaxExamples)]) with
            {
                Details = [$"These brokers do not validate: {brokers}.", HealthCodes.ValidationSkipped.Remedy],
            };
        }
    }
}
