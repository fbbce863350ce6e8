using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

/// <summary>Says what the deletion of topics or records loses. Records are counted only for a terminal.</summary>
internal static class DeletionWarnings
{
    /// <summary>The limit with which DeleteRecords deletes up to the high watermark.</summary>
    public const long AllRecords = -1;

    public static async Task<List<string>> OfTopicsAsync(
        ToolContext context, KafkaAdmin admin, string[] names, CancellationToken cancellation)
    {
        if (!IsWatched(context))
        {
            return OfInternal(names);
        }

        var topics = await admin.Topics.DescribeAsync(names, cancellation);
        Dictionary<TopicPartition, long> limits = topics.Where(topic => topic.Value.IsOk)
            .SelectMany(topic => topic.Value.Value.Partitions.Select(one => new TopicPartition(topic.Key, one.Index)))
            .ToDictionary(partition => partition, _ => AllRecords);
        return
        [
            .. await OfRecordsAsync(context, limits, cancellation),
            .. topics.Where(topic => topic.Value.Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition))
                .Select(topic => Uncounted(topic.Key)),
        ];
    }

    /// <param name="limits">The offset before which each partition loses its records.</param>
    public static async Task<List<string>> OfRecordsAsync(
        ToolContext context, Dictionary<TopicPartition, long> limits, CancellationToken cancellation)
    {
        List<string> warnings = OfInternal(limits.Keys.Select(one => one.Topic));
        if (!IsWatched(context))
        {
            return warnings;
        }

        await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
        StoredRecords stored = new(side, cancellation);
        var starts = await stored.ListOffsetsAsync(limits.ToDictionary(one => one.Key, _ => OffsetSpec.Earliest));
        var ends = await stored.ListOffsetsAsync(limits.ToDictionary(one => one.Key, _ => OffsetSpec.Latest));
        foreach (IGrouping<string, TopicPartition> topic in limits.Keys.GroupBy(one => one.Topic))
        {
            if (!topic.All(one => starts.ContainsKey(one) && ends.ContainsKey(one)))
            {
                warnings.Add(Uncounted(topic.Key));
            }
            else if (topic.Sum(Count) is > 0 and long count)
            {
                // Compaction and transaction markers leave offsets without a record.
                warnings.Add($"In topic '{topic.Key}', this deletes up to {Amounts.Of(count, "record")}, and keeps "
                    + $"{topic.Sum(one => ends[one] - starts[one]) - count} in "
                    + $"{Amounts.Of(topic.Count(), "partition")}.");
            }
        }

        return warnings;

        long Count(TopicPartition one) =>
            Math.Max((limits[one] == AllRecords ? ends[one] : Math.Min(limits[one], ends[one])) - starts[one], 0);
    }

    private static bool IsWatched(ToolContext context) =>
        context.Configuration.CanAsk || context.Configuration.IsErrorTerminal;

    private static string Uncounted(string topic) =>
        $"In topic '{topic}', this deletes an unknown number of records: the partitions could not be measured.";

    private static List<string> OfInternal(IEnumerable<string> topics) =>
    [
        .. topics.Distinct().Where(InternalTopics.Contains).Select(
            topic => $"'{topic}' is an internal topic. {InternalTopics.LossOf(topic)}"),
    ];
}
