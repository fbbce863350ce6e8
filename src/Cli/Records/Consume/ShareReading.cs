using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary><c>consume --share-group</c>: accepts each record after printing it, rejects a skipped one, and releases
/// the rest.</summary>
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
        await NoteStartAsync(context, group, cancellation);
        consumer.Subscribe(topics);
        try
        {
            await PrintAsync(context, consumer, maxRecords, options.MaxPollInterval, printer, cancellation);
        }
        catch (OutputClosedException)
        {
            OutputReader.WarnOfEarlyEnd(context);
        }
        finally
        {
            await consumer.CommitAsync(CancellationToken.None);
        }
    }

    /// <summary>Tells the user that a new group skips the old records, which would look like an empty topic.</summary>
    private static async Task NoteStartAsync(ToolContext context, string group, CancellationToken cancellation)
    {
        const string Key = "share.auto.offset.reset";
        try
        {
            await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
            if ((await admin.Groups.ListAvailableAsync(cancellation: cancellation)).Any(one => one.Id == group))
            {
                return;
            }

            ConfigResource resource = new(ConfigResourceType.Group, group);
            var configs = (await admin.Configs.DescribeAsync([resource], new ConfigDetail(), cancellation))[resource];
            if (configs.IsOk && configs.Value.Any(entry => entry is { Name: Key, Value: "latest" }))
            {
                context.Warn($"the new share group '{group}' starts at the end, and prints only new records. For old "
                    + $"ones, first run 'kraftsharp configs alter group NAME --set {Key}=earliest' with another name");
            }
        }
        catch (KafkaException)
        {
            // The consumer meets the same error, and reports it.
        }
    }

    private static Task RenewAsync(KafkaShareConsumer consumer, IReadOnlyList<ConsumerRecord> records)
    {
        foreach (ConsumerRecord record in records)
        {
            consumer.Acknowledge(record, AcknowledgeType.Renew);
        }

        return consumer.CommitAsync(CancellationToken.None);
    }

    private static async Task PrintAsync(
        ToolContext context, KafkaShareConsumer consumer, long left, TimeSpan patience, RecordPrinter printer,
        CancellationToken cancellation)
    {
        WaitWarnings waits = new(context);
        while (left > 0)
        {
            IReadOnlyList<ConsumerRecord> records = await consumer.PollAsync(PollTime, cancellation);
            await waits.UpdateAsync(consumer.WaitReason);
            bool isFirstPrint = printer.WrittenBytes == 0;
            AcknowledgeType[] results = new AcknowledgeType[records.Count];
            for (int i = 0; i < records.Count; i++)
            {
                results[i] = left switch
                {
                    0 => AcknowledgeType.Release,
                    _ when printer.Print(new PrintedRecord(records[i])) => AcknowledgeType.Accept,
                    _ => AcknowledgeType.Reject,
                };
                left -= results[i] == AcknowledgeType.Accept ? 1 : 0;
            }

            printer.Flush();
            if (records.Count == 0)
            {
                continue; // any bytes in the pipe are those of another writer
            }

            // An accepted record cannot be taken back. A reader such as head gets the time to end only after the first
            // records, because that wait would slow down every later poll.
            await OutputReader.ConfirmAsync(
                context, mustStay: isFirstPrint && left > 0, patience, () => RenewAsync(consumer, records),
                cancellation);
            for (int i = 0; i < records.Count; i++)
            {
                consumer.Acknowledge(records[i], results[i]);
            }
        }
    }
}
