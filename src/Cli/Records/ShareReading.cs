using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records;

/// <summary><c>consume --share-group</c>: accepts each record after printing it, and releases the rest.</summary>
internal static class ShareReading
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(500);

    public static async Task RunAsync(
        ToolContext context, string[] topics, string group, long maxRecords, RecordPrinter printer,
        CancellationToken cancellation)
    {
        if (maxRecords <= 0)
        {
            return;
        }

        ClientConfig config = context.Config().Ignore(
            "in a share group", "auto.offset.reset", "enable.auto.commit", "group.instance.id", "isolation.level",
            "partition.assignment.strategy", "interceptor.classes", "session.timeout.ms", "heartbeat.interval.ms",
            "group.protocol", "group.remote.assignor")
            .Ignore("here: a record is accepted once it is printed", "share.acknowledgement.mode");
        config["group.id"] = group;
        ShareConsumerOptions options = config.Build(ShareConsumerOptions.FromProperties);
        await using KafkaShareConsumer consumer = KafkaShareConsumer.Create(options with
        {
            AcknowledgementMode = AcknowledgementMode.Explicit,
            AcquireMode = maxRecords < long.MaxValue ? ShareAcquireMode.RecordLimit : options.AcquireMode,
            MaxPollRecords = (int)Math.Min(maxRecords, options.MaxPollRecords),
        });
        consumer.OnAcknowledged = result =>
        {
            if (result.Error is { } error)
            {
                context.Warn(
                    $"{result.Partition}: {Amounts.Of(result.Offsets.Count, "printed record")} will be delivered "
                    + $"again: {error.Message}");
            }
        };
        consumer.Subscribe(topics);
        try
        {
            await PrintAsync(consumer, maxRecords, printer, new(context), cancellation);
        }
        finally
        {
            await consumer.CommitAsync(CancellationToken.None);
        }
    }

    private static async Task PrintAsync(
        KafkaShareConsumer consumer, long left, RecordPrinter printer, WaitWarnings waits,
        CancellationToken cancellation)
    {
        while (left > 0)
        {
            IReadOnlyList<ConsumerRecord> records = await consumer.PollAsync(PollTime, cancellation);
            await waits.UpdateAsync(consumer.WaitReason);
            int count = (int)Math.Min(records.Count, left);
            foreach (ConsumerRecord record in records.Take(count))
            {
                printer.Print(new PrintedRecord(record));
            }

            printer.Flush();
            for (int i = 0; i < records.Count; i++)
            {
                consumer.Acknowledge(records[i], i < count ? AcknowledgeType.Accept : AcknowledgeType.Release);
            }

            left -= count;
        }
    }
}
