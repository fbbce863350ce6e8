using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>Prints the records of a consumer's partitions. A partition that cannot be read is reported and skipped.
/// </summary>
/// <param name="ends">The offsets to stop at; null to read without an end.</param>
internal sealed class PartitionReading(
    ToolContext context, KafkaConsumer consumer, RecordPrinter printer, Dictionary<TopicPartition, long>? ends)
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<TopicPartition> _skipped = [];
    private readonly RecentPrints _recent = new();
    private readonly Stopwatch _running = Stopwatch.StartNew();
    private long _left;

    private IEnumerable<TopicPartition> Unfinished => consumer.Assigned.Where(partition =>
        !_skipped.Contains(partition)
        && (ends is null || (ends.TryGetValue(partition, out long end) && !(consumer.Position(partition) >= end))));

    /// <param name="timeout">The time without records after which a read with an end stops waiting.</param>
    public async Task RunAsync(KafkaAdmin admin, long maxRecords, TimeSpan timeout, CancellationToken cancellation)
    {
        _left = maxRecords;
        bool commits = consumer.Options.CommitsAutomatically;
        try
        {
            await ReadAsync(admin, timeout, cancellation);
            if (commits && printer.WrittenBytes > 0)
            {
                await OutputReader.ConfirmAsync(
                    context, mustStay: _left > 0, consumer.Options.MaxPollInterval,
                    () => StayInGroupAsync(cancellation), cancellation);
            }
        }
        catch (OutputClosedException) when (commits)
        {
            Rewind();
            OutputReader.WarnOfEarlyEnd(context);
        }
        catch (ToolException) when (commits)
        {
            Rewind();
            throw;
        }
        catch (OperationCanceledException) when (commits)
        {
            if (!await OutputReader.HasTakenAllAsync(context))
            {
                Rewind(); // first, because the warning fails if its terminal is gone
                OutputReader.WarnOfUnreadRecords(context);
            }

            throw;
        }
    }

    /// <summary>Returns to the records that may still be in the pipe. Closing the consumer commits that.</summary>
    private void Rewind()
    {
        foreach ((TopicPartition partition, long offset) in
            _recent.Starts.IntersectBy(consumer.Assigned, start => start.Key))
        {
            consumer.Seek(partition, offset);
        }
    }

    /// <summary>Polls without taking a record.</summary>
    private async Task StayInGroupAsync(CancellationToken cancellation)
    {
        using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.Zero, cancellation);
        foreach (PartitionRecords records in fetched.Partitions)
        {
            StopAt(records.Partition, records.FirstOffset);
        }

        consumer.Loop.Finish();
    }

    private async Task ReadAsync(KafkaAdmin admin, TimeSpan timeout, CancellationToken cancellation)
    {
        WaitWarnings waits = new(context);
        Stopwatch idle = Stopwatch.StartNew();
        while (_left > 0 && (consumer.Assigned.Count == 0 || Unfinished.Any()))
        {
            // A write to a pipe also returns if its reader has ended, and the poll would commit those records.
            context.Configuration.RequireReader();
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            Print(fetched);
            consumer.Loop.Finish(); // the close commits what is printed, also after Ctrl+C
            await waits.UpdateAsync(consumer.WaitReason);
            if (fetched.Partitions.Count > 0)
            {
                idle.Restart();
            }
            else if (ends is not null && idle.Elapsed > timeout)
            {
                TopicPartition[] waiting = [.. Unfinished];
                _skipped.UnionWith(waiting.Except(
                    (await TopicLookup.OffsetsAsync(context, admin, waiting, OffsetSpec.Latest, cancellation)).Keys));
                if (!waiting.Any(_skipped.Contains) && consumer.WaitReason is { } reason)
                {
                    await CommandErrors.PrintWaitAsync(context, $"gave up waiting for {reason}");
                    context.ExitCode = CommandErrors.Failed;
                    return;
                }

                await SkipBlockedAsync(cancellation);
                idle.Restart();
            }
        }
    }

    /// <summary>Stops the wait for the partitions in which an open transaction hides the rest of the records.</summary>
    private async Task SkipBlockedAsync(CancellationToken cancellation)
    {
        var readable = await consumer.EndOffsetsAsync([.. Unfinished], cancellation);
        TopicPartition[] blocked = [.. readable.Keys.Where(one => consumer.Position(one) >= readable[one].Offset)];
        if (blocked.Length > 0)
        {
            _skipped.UnionWith(blocked);
            CommandErrors.PrintError(
                context, $"stopped at an open transaction in {TopicLookup.Name(blocked)}, so later records are missing",
                ErrorCode.None, "'kraftsharp transactions list' shows it. --timeout-ms waits longer for its end, and "
                + "--isolation-level read_uncommitted also prints open and aborted transactions");
            context.ExitCode = CommandErrors.Failed;
        }
    }

    private void Print(FetchedRecords fetched)
    {
        try
        {
            foreach (PartitionRecords records in fetched.Partitions)
            {
                _recent.Add(records.Partition, records.FirstOffset);
                Print(records);
            }

            printer.Flush();
            _recent.OnReaderSeen(
                _running.Elapsed, printer.WrittenBytes, context.Configuration.CountUnreadOutput?.Invoke() ?? 0);
        }
        catch (IOException)
        {
            // Closing the consumer commits its positions, which must not pass records that were not written.
            foreach (PartitionRecords records in fetched.Partitions)
            {
                consumer.Seek(records.Partition, records.FirstOffset);
            }

            throw;
        }
    }

    private void Print(PartitionRecords records)
    {
        long end = ends?.GetValueOrDefault(records.Partition) ?? long.MaxValue;
        long next = records.FirstOffset;
        try
        {
            foreach (RecordView record in records)
            {
                if (_left == 0 || record.Offset >= end)
                {
                    StopAt(records.Partition, record.Offset);
                    return;
                }

                _left -= printer.Print(new PrintedRecord(records.Partition, record)) ? 1 : 0;
                next = record.Offset + 1;
            }
        }
        catch (Exception error) when (error is KafkaException or FormatException)
        {
            StopAt(records.Partition, next);
            _skipped.Add(records.Partition);
            context.Warn($"skipped the rest of partition '{records.Partition}': {error.Message}");
            context.ExitCode = error is FormatException ? CommandErrors.UsageError : CommandErrors.Failed;
        }
    }

    private void StopAt(TopicPartition partition, long offset)
    {
        consumer.Seek(partition, offset);
        consumer.Pause(partition);
    }
}
