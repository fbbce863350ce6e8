using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Topics;

/// <summary>Counts the records that a deletion of topics or records would remove, for the warnings of
/// <c>Confirmation</c>. A script gets no warning about records of an ordinary topic that it has asked to
/// delete.</summary>
internal static class Deletions
{
    /// <summary>The limit with which DeleteRecords deletes up to the high watermark.</summary>
    public const long AllRecords = -1;

    public static async Task<IEnumerable<Effect>> OfTopicsAsync(
        ToolContext context, KafkaAdmin admin, string[] names, bool isDryRun, CancellationToken cancellation)
    {
        string[] counted = [.. names.Where(name => isDryRun || IsTold(context, name))];
        if (counted.Length == 0)
        {
            return [];
        }

        var topics = await admin.Topics.DescribeAsync(counted, cancellation);
        Dictionary<TopicPartition, long> limits = topics.Where(topic => topic.Value.IsOk)
            .SelectMany(topic => topic.Value.Value.Partitions.Select(one => new TopicPartition(topic.Key, one.Index)))
            .ToDictionary(partition => partition, _ => AllRecords);
        var counts = await CountAsync(context, limits, cancellation);
        string[] found = [.. topics.Keys.Where(name => !TopicLookup.IsAbsent(topics[name].Error))];
        return found is [] ? [] :
        [
            .. found.SelectMany(name => TopicEffects.OfDeletion(name, counts.GetValueOrDefault(name).Deleted)),
            .. await TopicUsers.EffectsAsync(context, found, cancellation),
        ];
    }

    /// <param name="limits">The offset before which each partition loses its records.</param>
    public static async Task<IEnumerable<Effect>> OfRecordsAsync(
        ToolContext context, Dictionary<TopicPartition, long> limits, bool isDryRun, CancellationToken cancellation) =>
        from topic in await CountAsync(context, limits, cancellation)
        from effect in TopicEffects.OfDeletedRecords(topic.Key, topic.Value.Deleted, topic.Value.Kept)
        where effect.Kind != EffectKind.Loss || isDryRun || IsTold(context, topic.Key)
        select effect;

    private static bool IsTold(ToolContext context, string topic) =>
        Confirmation.IsWatched(context) || InternalTopics.Contains(topic);

    private static async Task<Dictionary<string, (long? Deleted, long Kept)>> CountAsync(
        ToolContext context, Dictionary<TopicPartition, long> limits, CancellationToken cancellation)
    {
        await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
        StoredRecords stored = new(side, cancellation);
        var starts = await stored.ListOffsetsAsync(limits.ToDictionary(one => one.Key, _ => OffsetSpec.Earliest));
        var ends = await stored.ListOffsetsAsync(limits.ToDictionary(one => one.Key, _ => OffsetSpec.Latest));
        return limits.Keys.GroupBy(one => one.Topic).ToDictionary(
            topic => topic.Key,
            (long?, long) (topic) => topic.All(one => starts.ContainsKey(one) && ends.ContainsKey(one))
                ? (topic.Sum(Count), topic.Sum(one => ends[one] - starts[one] - Count(one)))
                : (null, 0));

        long Count(TopicPartition one) =>
            Math.Max((limits[one] == AllRecords ? ends[one] : Math.Min(limits[one], ends[one])) - starts[one], 0);
    }
}
