namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of deleting, emptying and growing a topic.</summary>
/// <remarks>A number of records is null if the partitions could not be measured.</remarks>
internal static class TopicEffects
{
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
