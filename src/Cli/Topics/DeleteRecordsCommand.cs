using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Topics;

/// <summary><c>topics delete-records</c>: advances the log start offset of partitions.</summary>
internal static class DeleteRecordsCommand
{
    private const long UntilHighWatermark = -1;

    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options);
        Option<long?> before = new("--before-offset") { Description = "Delete the records before this offset" };
        Option<string?> time = new("--before-time")
        {
            Description = "Delete the records older than this time (Unix milliseconds or 2026-01-31)",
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
            string? moment = context.Value(time);
            Usage.RejectIf(
                (offset is null ? 0 : 1) + (moment is null ? 0 : 1) + (context.Value(all) ? 1 : 0) != 1,
                "give one of --before-offset, --before-time or --all");
            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = await where.FindAsync(context, admin, cancellation);
            Dictionary<TopicPartition, long> limits = moment is null
                ? partitions.ToDictionary(partition => partition, _ => offset ?? UntilHighWatermark)
                // The lookup returns -1 if all records are older, and -1 deletes them all.
                : await TopicLookup.OffsetsAsync(
                    context, admin, partitions, OffsetSpec.At(Quantities.ParseTime(moment)), cancellation);
            await confirmation.WarnOfInternalAsync(context, partitions.Select(one => one.Topic), cancellation);
            ChangeReport changes = new();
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
}
