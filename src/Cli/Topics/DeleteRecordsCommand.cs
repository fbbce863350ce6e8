using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Topics;

/// <summary><c>topics delete-records</c>: advances the log start offset of partitions.</summary>
internal static class DeleteRecordsCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options);
        Option<long?> before = new("--before-offset")
        {
            Description = "Delete the records before this offset; -1 deletes all, as in Kafka",
        };
        Option<string?> time = new("--before-time")
        {
            Description = $"Delete the records older than this time: {TimeText.Examples}",
        };
        Option<bool> all = new("--all") { Description = "Delete every acknowledged record" };
        Confirmation confirmation = new();
        Command command = new("delete-records", "Delete the oldest records of partitions")
        {
            where, before, time, all, confirmation.Yes,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            long? offset = context.Value(before);
            DateTimeOffset? moment = context.Value(time) is { } text ? context.Time(text) : null;
            Usage.RejectIf(
                (offset is null ? 0 : 1) + (moment is null ? 0 : 1) + (context.Value(all) ? 1 : 0) != 1,
                "give one of --before-offset, --before-time or --all");
            if (offset == Deletions.AllRecords)
            {
                context.Warn("warning: As in Kafka, --before-offset -1 deletes every record, also the last one. "
                    + "--all does the same without this warning.");
            }

            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = await where.FindAsync(context, admin, cancellation);
            Dictionary<TopicPartition, long> limits = moment is null
                ? partitions.ToDictionary(partition => partition, _ => offset ?? Deletions.AllRecords)
                : await LimitsAsync(context, admin, partitions, moment.Value, cancellation);
            ChangeReport changes = await confirmation.ReviewAsync(
                context, await Deletions.OfRecordsAsync(context, limits, cancellation),
                partitions.Select(one => one.Topic), isDryRun: false, cancellation);
            foreach ((TopicPartition partition, Outcome<long> result) in
                (await admin.Logs.DeleteRecordsAsync(limits, cancellation)).OrderBy(
                    pair => pair.Key.Topic, StringComparer.Ordinal).ThenBy(pair => pair.Key.Partition))
            {
                long start = result.IsOk ? result.Value : -1;
                changes.Add(
                    result, $"{partition} starts at {start}", ("partition", partition.ToString()),
                    ("logStart", Cell.Known(start)));
            }

            return context.Finish(changes);
        });
    }

    // If all records are older, the limit is the end before the lookup. Records that arrive later must stay.
    private static async Task<Dictionary<TopicPartition, long>> LimitsAsync(
        ToolContext context, KafkaAdmin admin, List<TopicPartition> partitions, DateTimeOffset time,
        CancellationToken cancellation)
    {
        var ends = await TopicLookup.OffsetsAsync(context, admin, partitions, OffsetSpec.Latest, cancellation);
        var found = await TopicLookup.OffsetsAsync(context, admin, ends.Keys, OffsetSpec.At(time), cancellation);
        return found.ToDictionary(one => one.Key, one => one.Value < 0 ? ends[one.Key] : one.Value);
    }
}
