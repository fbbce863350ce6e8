using KRaftSharp.Client;

namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of changing the offsets of a group.</summary>
internal static class GroupEffects
{
    public static IEnumerable<Effect> OfDeletion(string group, int offsets) => offsets > 0
        ? [Effect.Loss($"This deletes the group '{group}' and its offsets for {Amounts.Of(offsets, "partition")}.")]
        : [];

    /// <param name="stored">The partitions for which the group has an offset.</param>
    public static IEnumerable<Effect> OfDeletedOffsets(
        string id, IEnumerable<TopicPartition> partitions, IReadOnlyCollection<TopicPartition> stored) =>
        from partition in partitions.Except(stored)
        group partition by partition.Topic into topic
        let text = $"Nothing to delete: group '{id}' has no offset for {string.Join(", ", topic)}."
            + SimilarNames.Question(topic.Key, stored.Select(one => one.Topic).Except([topic.Key]))
        from partition in topic
        select Effect.Nothing(partition, text);

    /// <param name="groups">The groups that the caller can see.</param>
    /// <param name="moves">True if a partition gets another offset.</param>
    public static IEnumerable<Effect> OfReset(string group, IReadOnlyCollection<string> groups, bool moves)
    {
        if (!groups.Contains(group))
        {
            return [Effect.OfNewName("group", group, groups, "The reset creates a new group.")];
        }

        return moves ? [] : [Effect.Nothing(group, $"Nothing moves: group '{group}' already has these offsets.")];
    }

    /// <summary>Warns of the partitions that a reset without topics leaves out. As in Kafka, such a reset takes only
    /// the partitions in which the group has an offset, and many clients commit none for a partition that was empty. A
    /// shift gets no warning, because it has no meaning without an offset.</summary>
    /// <param name="stored">The topic of each offset of the group.</param>
    /// <param name="partitionsOf">Gives 0 for a topic that is gone.</param>
    public static IEnumerable<Effect> OfResetWithoutTopics(
        ResetTarget target, IEnumerable<string> stored, Func<string, int> partitionsOf) =>
        from topic in stored.Order(StringComparer.Ordinal).CountBy(name => name)
        let omitted = partitionsOf(topic.Key) - topic.Value
        where omitted > 0 && target.Kind != ResetKind.Shift
        select Effect.Notice(
            $"The reset leaves out {Amounts.Of(omitted, "partition")} of '{topic.Key}', where the group has no offset. "
            + "Name the topic to reset all its partitions.");

    /// <summary>For a request that has found nothing, says so if the group does not exist, and suggests a group with a
    /// similar name.</summary>
    public static IEnumerable<Effect> OfMiss(string group, IReadOnlyCollection<string> groups) =>
        groups.Contains(group)
            ? []
            : [Effect.Notice($"There is no group '{group}'.{SimilarNames.Question(group, groups)}")];

    /// <summary>Warns if configs are set on a group that does not exist. Brokers accept any name, because a group can
    /// get its configs before it starts.</summary>
    /// <param name="hasConfigs">True if the name has configs already, so that it is no misspelling.</param>
    public static IEnumerable<Effect> OfConfigs(string group, IReadOnlyCollection<string> groups, bool hasConfigs) =>
        groups.Contains(group)
            ? []
            :
            [
                Effect.OfNewName(
                    "group", group, hasConfigs ? [] : groups, "The settings apply when a group of this name starts."),
            ];
}
