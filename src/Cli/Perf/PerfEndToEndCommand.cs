using System.CommandLine;
using System.Diagnostics;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Sending;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Perf;

/// <summary><c>perf e2e</c>: measures the latency from send to receive, one record at a time.</summary>
internal sealed class PerfEndToEndCommand
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(500);

    private readonly Argument<string> _topic = new("topic") { Description = "Topic name" };

    private readonly Option<int> _records = new("--records", "-n")
    {
        Description = "Number of records",
        DefaultValueFactory = _ => 1000,
    };

    private readonly Option<int> _size = new("--record-size", "-s")
    {
        Description = "Size of each value in bytes",
        DefaultValueFactory = _ => 100,
    };

    private readonly ProducerCommandOptions _producerOptions = new();

    public static Command Create(ClusterOptions options)
    {
        PerfEndToEndCommand endToEnd = new();
        Command command = new("e2e", "Measure the time from sending a record to reading it")
        {
            endToEnd._topic, endToEnd._records, endToEnd._size,
        };
        endToEnd._producerOptions.AddTo(command);
        endToEnd._topic.CompleteWith(Completions.Topics(options));
        return command.Run(options, endToEnd.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        string name = context.Required(_topic);
        int count = context.Value(_records);
        byte[] value = new byte[Math.Max(context.Value(_size), 0)];
        await using KafkaConsumer consumer = KafkaConsumer.Create(context.Config(warns: false).ReadingUncommitted()
            .Ignore("in this command", "group.id", "enable.auto.commit").Build(ConsumerOptions.FromProperties));
        TopicView topic = await consumer.TopicAsync(name, cancellation);
        TopicPartition[] partitions = [.. topic.Partitions.Select(one => new TopicPartition(name, one.Index))];
        consumer.Assign(partitions);
        foreach ((TopicPartition partition, OffsetAndTimestamp end) in await consumer.EndOffsetsAsync(
            partitions, cancellation))
        {
            consumer.Seek(partition, end.Offset);
        }

        await using KafkaProducer producer = KafkaProducer.Create(
            _producerOptions.Connect(context) with { Linger = TimeSpan.Zero });
        PerfResult result = new(name) { Latency = new(LatencyHistogram.Fine) };
        DeliveryCounter delivery = new();
        WaitWarnings waits = new(context);
        await new DeliveryWatch(context, producer, delivery).DuringAsync(MeasureAsync, cancellation);
        result.Show(context.Screen);
        return 0;

        async Task MeasureAsync()
        {
            using ProgressLine progress = new(context.Configuration);
            for (int i = 0; i < count; i++)
            {
                long sentAt = Stopwatch.GetTimestamp();
                delivery.Posted++;
                RecordMetadata where = await producer.SendAsync(
                    new ProducerRecord { Topic = name, Partition = i % partitions.Length, Value = value },
                    cancellation);
                delivery.Count(where, null);
                await ReadAsync(consumer, where, waits, cancellation);
                result.Latency!.Record(Stopwatch.GetElapsedTime(sentAt));
                result.Records++;
                result.Bytes += value.Length;
                progress.Update(i, count, result.Progress);
            }
        }
    }

    private static async Task ReadAsync(
        KafkaConsumer consumer, RecordMetadata where, WaitWarnings waits, CancellationToken cancellation)
    {
        if (where.Offset < 0)
        {
            throw new ArgumentException("--acks 0 returns no offset to wait for: use --acks 1 or all");
        }

        while ((consumer.Position(where.Partition) ?? -1) <= where.Offset)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            await waits.UpdateAsync(consumer.WaitReason);
            foreach (PartitionRecords records in fetched.Partitions)
            {
                foreach (RecordView _ in records)
                {
                    // Iterate so that the measurement includes decoding.
                }
            }
        }
    }
}
