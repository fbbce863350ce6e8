using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of creating, deleting, emptying and growing a topic.</summary>
/// <remarks>A number of records is null if the partitions could not be measured.</remarks>
internal static class TopicEffects
{
    public static IEnumerable<Effect> OfCreation(string topic) => InternalTopics.Contains(topic)
        ?
        [
            Effect.Notice($"'{topic}' is an internal topic. The cluster creates it when it is needed, and gives it "
                + "settings of its own. Leave it out, unless you mean to choose its partitions for good."),
        ]
        : [];

    /// <summary>Names what an existing topic has in place of the values that its creation asks for.</summary>
    public static IEnumerable<Effect> OfRepeatedCreation(
        NewTopic wanted, TopicView topic, IReadOnlyList<ConfigEntry> configs)
    {
        List<string> differences = [];
        if (wanted.Partitions > 0 && wanted.Partitions != topic.Partitions.Count)
        {
            differences.Add($"{Amounts.Of(topic.Partitions.Count, "partition")}, not {wanted.Partitions}");
        }

        if (wanted.ReplicationFactor > 0 && topic.Partitions is [var first, ..]
            && first.Replicas.Count != wanted.ReplicationFactor)
        {
            differences.Add($"replication factor {first.Replicas.Count}, not {wanted.ReplicationFactor}");
        }

        differences.AddRange(
            from entry in configs
            join config in wanted.Configs on entry.Name equals config.Key
            where entry.Value is not null
                && !ConfigEffects.IsSame(ConfigResourceType.Topic, entry.Name, entry.Value, config.Value)
            select $"{entry.Name}={entry.Value}, not {config.Value}");
        return differences.Count == 0
            ? []
            : [Effect.Notice($"The topic '{wanted.Name}' stays as it is: {string.Join("; ", differences)}.")];
    }

    public static IEnumerable<Effect> OfDeletion(string topic, long? records) => records switch
    {
        0 => OfInternal(topic, records),
        null => [.. OfInternal(topic, records), Uncounted(topic)],
        { } count =>
        [
            .. OfInternal(topic, records),
            Effect.Loss($"This deletes the topic '{topic}' and its {Amounts.Of(count, "record")}."),
        ],
    };

    /// <param name="kept">The records that stay in the chosen partitions.</param>
    public static IEnumerable<Effect> OfDeletedRecords(string topic, long? records, long kept) => records switch
    {
        0 => [Effect.Nothing(topic, $"Nothing to delete: topic '{topic}' has no records before that point.")],
        null => [.. OfInternal(topic, records), Uncounted(topic)],

        // Compaction and transaction markers leave offsets without a record.
        { } count =>
        [
            .. OfInternal(topic, records),
            Effect.Loss($"In topic '{topic}', this deletes up to {Amounts.Of(count, "record")}"
                + (kept > 0 ? $", and keeps {Amounts.Of(kept, "record")}." : ".")),
        ],
    };

    public static IEnumerable<Effect> OfGrowth(string topic) => InternalTopics.LossByGrowthOf(topic) is { } loss
        ? [Effect.Harm($"'{topic}' is an internal topic. {loss} Partitions cannot be removed again.")]
        : [];

    private static IEnumerable<Effect> OfInternal(string topic, long? records) =>
        InternalTopics.LossOf(topic) is { } loss
            ? [new(records == 0 ? EffectKind.Loss : EffectKind.Harm, $"'{topic}' is an internal topic. {loss}")]
            : [];

    private static Effect Uncounted(string topic) => Effect.Loss(
        $"In topic '{topic}', this deletes an unknown number of records: the partitions could not be measured.");
}
