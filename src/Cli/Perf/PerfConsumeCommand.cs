using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Perf;

/// <summary><c>perf consume</c>: reads a topic from its start at full speed.</summary>
internal sealed class PerfConsumeCommand
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(100);

    private readonly Argument<string> _topic = new("topic") { Description = "Topic name" };

    private readonly Option<long?> _records = new("--records", "-n")
    {
        Description = "Maximum number of records (default: read to the current end)",
    };

    private readonly Option<int> _fetchBytes = new("--fetch-max-bytes")
    {
        Description = "Maximum size of a fetch response in bytes",
        DefaultValueFactory = _ => new ConsumerOptions().FetchMaxBytes,
    };

    public static Command Create(ClusterOptions options)
    {
        PerfConsumeCommand consume = new();
        Command command = new("consume", "Read a topic from its start to its end")
        {
            consume._topic, consume._records, consume._fetchBytes,
        };
        consume._topic.CompleteWith(Completions.Topics(options));
        return command.Run(options, consume.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        string name = context.Required(_topic);
        long max = context.Value(_records) ?? long.MaxValue;
        ConsumerOptions options = context.Config().ReadingUncommitted().Bind("fetch.max.bytes", _fetchBytes)
            .Ignore("in this command", "group.id", "enable.auto.commit", "auto.offset.reset")
            .Build(ConsumerOptions.FromProperties);
        await using KafkaConsumer consumer = KafkaConsumer.Create(options with { OffsetReset = OffsetReset.Earliest });
        await using KafkaAdmin admin = context.Admin(warns: false);
        TopicView topic = await consumer.TopicAsync(name, cancellation);
        Dictionary<TopicPartition, long> ends = await TopicLookup.OffsetsAsync(
            context, admin, topic.Partitions.Select(one => new TopicPartition(name, one.Index)), OffsetSpec.Latest,
            cancellation);
        Dictionary<TopicPartition, long> starts = await TopicLookup.OffsetsAsync(
            context, admin, ends.Keys, OffsetSpec.Earliest, cancellation);
        TopicPartition[] partitions = [.. starts.Keys];
        long total = Math.Min(max, partitions.Sum(one => ends[one] - starts[one]));
        consumer.Assign(partitions);
        WaitWarnings waits = new(context);
        PerfResult result = new(name);
        using (ProgressLine progress = new(context.Configuration))
        {
            while (result.Records < max
                && partitions.Any(one => (consumer.Position(one) ?? starts[one]) < ends[one]))
            {
                using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
                foreach (PartitionRecords records in fetched.Partitions)
                {
                    Count(records, result);
                }

                await waits.UpdateAsync(consumer.WaitReason);
                progress.Update(result.Records, total, result.Progress);
            }
        }

        result.Show(context.Screen);
        return 0;
    }

    private static void Count(PartitionRecords records, PerfResult result)
    {
        long bytes = 0;
        long count = 0;
        foreach (RecordView record in records)
        {
            bytes += record.Key.Length + record.Value.Length;
            count++;
        }

        result.Records += count;
        result.Bytes += bytes;
    }
}
