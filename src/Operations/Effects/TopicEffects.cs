using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the <see cref="Effect"/>s of creating, deleting, emptying and growing a topic, so that the user can
/// be told before the change is made.</summary>
/// <remarks>A number of records is null if the partitions could not be measured.</remarks>
internal static class TopicEffects
{
    private const int MaxNames = 5;

    public static IEnumerable<Effect> OfCreation(string topic) => InternalTopics.Contains(topic)
        ?
        [
            Effect.Notice($"'{topic}' is an internal topic. The cluster creates it when it is needed, and gives it "
                + "settings of its own. Leave it out, unless you mean to choose its partitions permanently."),
        ]
        : [];

    /// <summary>Warns if the given settings of a topic ask for more in-sync replicas than it has.</summary>
    /// <param name="replicas">The fewest of any partition; 0 or less if that is not known.</param>
    public static IEnumerable<Effect> OfMinIsr(
        string topic, int replicas, IEnumerable<(string Key, string? Value)> settings) =>
        from one in settings
        where one.Key == "min.insync.replicas" && replicas > 0
            && int.TryParse(one.Value, CultureInfo.InvariantCulture, out int wanted) && wanted > replicas
        select Effect.Notice(
            $"min.insync.replicas={one.Value} is more than the {Amounts.Of(replicas, "replica")} of topic '{topic}'. "
            + "Each replica must then be in sync, so writes with acks=all fail while one of its brokers is down.");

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

        // The message says "up to", because the count is one of offsets. Compaction and transaction markers leave
        // offsets without a record.
        { } count =>
        [
            .. OfInternal(topic, records),
            Effect.Loss($"In topic '{topic}', this deletes up to {Amounts.Of(count, "record")}"
                + (kept > 0 ? $", and keeps {Amounts.Of(kept, "record")}." : ".")),
        ],
    };

    /// <summary>Guards the registry's topic. The brokers themselves refuse writes to the other internal topics.
    /// </summary>
    public static IEnumerable<Effect> OfWrite(string topic) => topic == SchemasTopic.Name
        ? [Effect.Harm($"'{topic}' is an internal topic. A record from outside can replace or delete schemas.")]
        : [];

    public static IEnumerable<Effect> OfGrowth(string topic) => InternalTopics.LossByGrowthOf(topic) is { } loss
        ? [Effect.Harm($"'{topic}' is an internal topic. {loss} Partitions cannot be removed again.")]
        :
        [
            Effect.Notice($"In topic '{topic}', existing keys can map to other partitions afterwards. Partitions "
                + "cannot be removed."),
        ];

    /// <summary>Names the groups and clients that still use a topic which is about to be deleted.</summary>
    /// <param name="groups">The groups whose members read it.</param>
    /// <param name="writers">The ids of the clients that have just written to it.</param>
    public static IEnumerable<Effect> OfUse(string topic, IEnumerable<string> groups, IEnumerable<string> writers)
    {
        const string Wrote = "just wrote to it";
        string[] reading = Use("group", groups, "reads it", "read it");
        string uses = string.Join("; ", reading.Concat(Use("client", writers, Wrote, Wrote)));

        // A writer alone gives only a notice. It may have ended by now, and the loss of its records is named anyway.
        EffectKind weight = reading is [] ? EffectKind.Notice : EffectKind.Loss;
        return uses is "" ? [] : [new(weight, $"The topic '{topic}' is in use: {uses}.")];

        static string[] Use(string kind, IEnumerable<string> names, string ofOne, string ofMany) =>
            names.Distinct().Order(StringComparer.Ordinal).ToArray() switch
            {
                [] => [],
                [var only] => [$"the {kind} {only} {ofOne}"],
                { Length: > MaxNames } all =>
                    [$"the {kind}s {string.Join(", ", all[..MaxNames])} and {all.Length - MaxNames} more {ofMany}"],
                [.. var first, var last] => [$"the {kind}s {string.Join(", ", first)} and {last} {ofMany}"],
            };
    }

    private static IEnumerable<Effect> OfInternal(string topic, long? records) =>
        InternalTopics.LossOf(topic) is { } loss
            ? [new(records == 0 ? EffectKind.Loss : EffectKind.Harm, $"'{topic}' is an internal topic. {loss}")]
            : [];

    private static Effect Uncounted(string topic) => Effect.Loss(
        $"In topic '{topic}', this deletes an unknown number of records: the partitions could not be measured.");
}
