using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Writes the records that a share group has given up to its dead letter queue (KIP-1191).</summary>
/// <remarks>A record is given up when a member rejects it, or when it has been delivered too often. Without a queue it
/// would just be skipped. A dead letter is a record in an ordinary topic that has opted in by its config. Its headers
/// name the origin, and it can carry a copy of the key and the value. A dead letter that cannot be written after five
/// attempts is logged and dropped, so that it does not hold up the share partition.</remarks>
internal sealed class DeadLetters(
    DeadLetterTopics topics, ReplicaManager replicas, BrokerRequests brokers, TimeProvider time, ILogger logger)
    : IDeadLetters
{
    private const int MaxAttempts = 5;
    private const int ReadBytes = 1024 * 1024;
    private const long ReadTimeoutMs = 30_000;
    private const long FirstBackoffMs = 1_000;
    private const long MaxBackoffMs = 8_000;

    public async Task SendAsync(
        SharePartitionKey from, StateBatch records, string reason, ShareGroupOptions options)
    {
        string queue = options.DeadLetterTopic;
        string? error = await topics.EnsureUsableAsync(queue) ?? await WriteAsync(from, records, reason, options);
        replicas.Conditions.ReportDeadLetters(queue, error);
        if (error is not null)
        {
            SharePartitionLogMessages.DeadLettersLost(
                logger, from, records.FirstOffset, records.LastOffset, queue, error);
        }
    }

    private async Task<string?> WriteAsync(
        SharePartitionKey from, StateBatch records, string reason, ShareGroupOptions options)
    {
        string queue = options.DeadLetterTopic;
        string topic = topics.Current.TryGet(from.TopicId, out TopicImage? origin)
            ? origin.Name
            : from.TopicId.ToString();
        DeadLetterBatch letters = new(from, topic, records, reason);
        long next = records.FirstOffset;
        while (next <= records.LastOffset)
        {
            int maxBytes = topics.MaxMessageBytes(queue);
            IReadOnlyDictionary<long, OriginalRecord> originals = options.CopiesDeadLetters
                ? await OriginalsAsync(from, next, records.LastOffset, maxBytes)
                : new Dictionary<long, OriginalRecord>();
            long first = next;
            byte[] batch = letters.Write(first, originals, maxBytes, time.WallClockMs(), out next, out bool lacksCopy);
            if (lacksCopy)
            {
                SharePartitionLogMessages.DeadLetterTooLarge(logger, from, first, queue);
            }

            if (await ProduceAsync(queue, from.Partition, batch) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private async Task<string?> ProduceAsync(string queue, int fromPartition, byte[] batch)
    {
        Backoff backoff = new(time, FirstBackoffMs, MaxBackoffMs) { MaxAttempts = MaxAttempts };
        ErrorCode error = await brokers.AtLeaderAsync(
            queue, backoff, topic => topic.AppendAsync(fromPartition % topic.Image.Partitions.Count, batch));
        return error == ErrorCode.None ? null : $"the produce request failed: {ErrorCodes.KafkaName(error)}";
    }

    /// <summary>Reads the records of a range that still exist, until they reach the size limit.</summary>
    private async Task<Dictionary<long, OriginalRecord>> OriginalsAsync(
        SharePartitionKey from, long firstOffset, long lastOffset, int maxBytes)
    {
        Dictionary<long, OriginalRecord> found = [];
        if (replicas.Get(from.TopicId, from.Partition) is not { } partition)
        {
            return found;
        }

        long size = 0;
        long next = firstOffset;
        while (next <= lastOffset && size < maxBytes)
        {
            using LogReadResult read = await ReadAsync(from, partition, next, lastOffset);
            long before = next;
            var batches = new RecordBatchEnumerator(read.Records.Span);
            while (read.Error == ErrorCode.None && batches.MoveNext() && next <= lastOffset && size < maxBytes)
            {
                size += Collect(batches.Current, next, lastOffset, maxBytes, found);
                next = batches.Current.LastOffset + 1;
            }

            if (next == before)
            {
                break;
            }
        }

        return found;
    }

    private async Task<LogReadResult> ReadAsync(
        SharePartitionKey from, Partition partition, long offset, long lastOffset)
    {
        Backoff backoff = new(time, FirstBackoffMs, MaxBackoffMs) { MaxAttempts = MaxAttempts };
        while (true)
        {
            PartitionReader reader = PartitionReader.ForConsumer(partition, isReadCommitted: false);
            LogReadResult read = reader.ReadChecked(offset, ReadBytes, minOneBatch: true);
            if (read.Error != ErrorCode.OffsetMovedToTieredStorage)
            {
                return read;
            }

            try
            {
                RemoteRecords remote =
                    await reader.ReadRemoteAsync(offset, lastOffset + 1, ReadBytes, isBackward: false, ReadTimeoutMs);
                return new LogReadResult { Records = remote.Records, Lease = remote };
            }
            catch (RemoteReadException error)
            {
                if (!await backoff.WaitAsync())
                {
                    SharePartitionLogMessages.DeadLetterUnreadable(logger, from, offset, error.Message);
                    return read;
                }
            }
        }
    }

    private static long Collect(
        in RecordBatchView batch, long firstOffset, long lastOffset, int maxBytes,
        Dictionary<long, OriginalRecord> found)
    {
        long size = 0;
        using var records = new RecordReader(batch, RecordReader.MaxHeldBytes);
        while (!batch.IsControl && size < maxBytes && records.MoveNext())
        {
            RecordView record = records.Current;
            if (record.Offset < firstOffset || record.Offset > lastOffset)
            {
                continue;
            }

            OriginalRecord original = OriginalRecord.Of(record);
            found[record.Offset] = original;
            size += original.Size;
        }

        return size;
    }
}
