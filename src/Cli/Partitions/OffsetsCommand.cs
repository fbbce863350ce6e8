using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions offsets</c>: shows start and end offsets, and looks up an offset by time.</summary>
internal static class OffsetsCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options);
        Option<string?> time = new("--time", "--since")
        {
            Description = $"Also show the first offset at or after this time: {TimeText.Examples}",
        };
        Option<bool> committed = new("--read-committed") { Description = "Show the last stable offset as the end" };
        Command command = new("offsets", "Show the start and end offsets of partitions") { where, time, committed };
        return command.Run(options, async (context, cancellation) =>
        {
            DateTimeOffset? moment = context.Value(time) is { } text ? context.Time(text) : null;
            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = await where.FindAsync(context, admin, cancellation);
            Dictionary<TopicPartition, ListedOffset> starts = await FindAsync(OffsetSpec.Earliest);
            Dictionary<TopicPartition, ListedOffset> ends = await FindAsync(OffsetSpec.Latest);
            Dictionary<TopicPartition, ListedOffset>? found = moment is { } at
                ? await FindAsync(OffsetSpec.At(at))
                : null;
            Report report = new(moment is null
                ? ["topic", "partition", "start", "end", "records"]
                : ["topic", "partition", "start", "end", "records", "at time", "timestamp"]);
            foreach (TopicPartition partition in partitions)
            {
                long start = starts[partition].Offset;
                long end = ends[partition].Offset;
                Cell[] cells = [partition.Topic, partition.Partition, start, end, end - start];
                report.Add(found is null
                    ? cells
                    :
                    [
                        .. cells, Cell.Known(found[partition].Offset),
                        Cell.Time(found[partition].TimestampMs),
                    ]);
            }

            context.Screen.Show(report);
            return 0;

            async Task<Dictionary<TopicPartition, ListedOffset>> FindAsync(OffsetSpec spec)
            {
                Dictionary<TopicPartition, ListedOffset> offsets = context.SkipFailed(
                    "partition",
                    await admin.Logs.ListOffsetsAsync(partitions, spec, context.Value(committed), cancellation));
                partitions.RemoveAll(partition => !offsets.ContainsKey(partition));
                return offsets;
            }
        });
    }
}
