using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Reads a partition's log for a share group.</summary>
internal static class ShareLogReader
{
    // Limits a read from tiered storage. A member acquires only a few hundred records at a time, and the rest of a read
    // is thrown away.
    private const int MaxRemoteBytes = 1024 * 1024;

    /// <summary>Finds the start offset for a group that has never read the partition. Fails while a new leader's high
    /// watermark may be stale.</summary>
    public static async Task<(ErrorCode Error, long Offset)> FindBeginAsync(
        Partition partition, ShareGroupOptions options, long wallClockMs)
    {
        PartitionReader reader = PartitionReader.ForConsumer(partition, isReadCommitted: false);
        if (options.ResetsToEarliest)
        {
            return (ErrorCode.None, reader.StartOffset);
        }

        try
        {
            if (options.ResetDuration is { } before
                && await reader.FindOffsetAsync(wallClockMs - (long)before.TotalMilliseconds) is { } found)
            {
                return (ErrorCode.None, found.Offset);
            }
        }
        catch (Exception error) when (error is StorageException or RemoteReadException)
        {
            return (error is StorageException ? ErrorCode.KafkaStorageError : ErrorCode.OffsetNotAvailable, -1);
        }

        return partition.View.IsBehind(reader.EndOffset)
            ? (ErrorCode.OffsetNotAvailable, -1)
            : (ErrorCode.None, reader.EndOffset);
    }

    /// <summary>Returns the offset from which a stored state tells about records that the log has lost, or null.
    /// </summary>
    /// <remarks>Say a group has finished 1,300 records under the leader of epoch 4, and an unclean election then makes
    /// a replica with 300 records the leader. In its log, epoch 4 ends at 300, and the records from there on are new.
    /// After a clean election, the epoch ends behind all records that were delivered in it.</remarks>
    public static long? FindDivergence(Partition partition, PersistedState stored, int leaderEpoch) =>
        stored.WriterEpoch is { } epoch && epoch < leaderEpoch
        && partition.Log.EndOffsetForEpoch(epoch).EndOffset is >= 0 and long end && end < stored.EndOffset
        && partition.View is { IsLeader: true } view && view.LeaderEpoch == leaderEpoch
            ? end
            : null;

    /// <summary>Returns the state of the read for a partition whose next offset is only in tiered storage.</summary>
    public static RemoteFetch ReadRemote(
        SharePartition from, in PartitionReader reader, RemoteParts parts, int maxBytes) => parts.Read(
            from.Partition, reader, from.State.NextOffset, Math.Clamp(maxBytes, 1, MaxRemoteBytes), int.MaxValue,
            minOneBatch: true);

    /// <summary>True if a fetch would find neither records nor an error.</summary>
    public static bool IsAtEnd(SharePartition from, ShareGroupOptions options) =>
        from is { IsActive: true, IsLeader: true, Partition.Log.IsOffline: false }
        && from.State.NextOffset == PartitionReader.ForConsumer(from.Partition, options.IsReadCommitted).EndOffset;

    /// <summary>Reads the log once and acquires records for a member. The result owns the read buffer.</summary>
    /// <param name="remote">The reads of the fetch from tiered storage, or null.</param>
    /// <param name="maxBytes">The first batch may exceed it if <paramref name="minOneBatch"/> is set.</param>
    public static SharePartResult Acquire(
        SharePartition from, ShareFetchOptions fetch, ShareGroupOptions options, RemoteParts? remote, int maxBytes,
        bool minOneBatch, int maxRecords)
    {
        if (IsAtEnd(from, options))
        {
            return from.NoRecords;
        }

        TopicIdPartition name = from.Name;
        PartitionReader reader = PartitionReader.ForConsumer(from.Partition, options.IsReadCommitted);
        long offset = from.State.NextOffset;
        LogReadResult read = reader.Read(offset, maxBytes, minOneBatch);
        IReadOnlyList<AbortedTransaction>? aborted = null;
        if (read.Error == ErrorCode.OffsetMovedToTieredStorage)
        {
            RemoteFetch tiered = remote is null ? default : ReadRemote(from, reader, remote, maxBytes);
            if (!tiered.HasResult)
            {
                return from.NoRecords;
            }

            remote!.Detach(tiered);
            aborted = tiered.Records?.Aborted;
            read = new LogReadResult
            {
                Error = tiered.Error,
                Records = RemoteParts.Fit(tiered.Records?.Records ?? default, maxBytes, minOneBatch),
                Lease = tiered.Records,
            };
        }

        if (read.Error != ErrorCode.None || !from.IsLeader)
        {
            read.Dispose();
            if (read.Error == ErrorCode.OffsetOutOfRange && offset < reader.StartOffset)
            {
                from.State.Records.MoveStart(reader.StartOffset);
                return from.NoRecords;
            }

            return SharePartResult.Failed(
                name, read.Error == ErrorCode.None ? ErrorCode.NotLeaderOrFollower : read.Error);
        }

        List<LogBatch> batches = BatchesOf(read.Records.Span);
        AcquireRequest request = new(
            fetch.MemberId, Math.Max(1, fetch.BatchSize), maxRecords, fetch.IsStrict, offset, batches);
        IReadOnlyList<AcquiredRange> acquired = from.Acquire(request, options.Limits);
        if (options.IsReadCommitted && acquired.Count > 0)
        {
            acquired = from.State.WithoutAborted(
                acquired, AbortedOf(read.Records.Span, aborted ?? reader.AbortedIn(offset, read)));
        }

        if (acquired.Count == 0)
        {
            read.Dispose();
            return from.NoRecords;
        }

        ReadOnlyMemory<byte> records = Slice(read.Records, acquired[0].FirstOffset, acquired[^1].LastOffset);
        return new SharePartResult(name, ErrorCode.None, records, read.Lease, acquired);
    }

    private static List<LogBatch> BatchesOf(ReadOnlySpan<byte> records)
    {
        List<LogBatch> batches = [];
        var enumerator = new RecordBatchEnumerator(records);
        while (enumerator.MoveNext())
        {
            batches.Add(new LogBatch(enumerator.Current.BaseOffset, enumerator.Current.LastOffset));
        }

        return batches;
    }

    /// <summary>The whole batches that hold the offsets of a range.</summary>
    private static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> records, long firstOffset, long lastOffset)
    {
        int from = 0;
        int to = 0;
        int position = 0;
        var enumerator = new RecordBatchEnumerator(records.Span);
        while (enumerator.MoveNext())
        {
            int size = enumerator.Current.SizeInBytes;
            if (enumerator.Current.LastOffset < firstOffset)
            {
                from = position + size;
            }

            if (enumerator.Current.BaseOffset <= lastOffset)
            {
                to = position + size;
            }

            position += size;
        }

        // If all acquired offsets were removed from the log, the response still needs a batch.
        return from < to ? records[from..to] : records[..position];
    }

    /// <summary>The batches of transactions that were aborted.</summary>
    private static List<LogBatch> AbortedOf(
        ReadOnlySpan<byte> records, IReadOnlyList<AbortedTransaction> transactions)
    {
        List<LogBatch> aborted = [];
        AbortedRanges ranges = new(transactions.Select(static one =>
            new FetchResponse.AbortedTransaction { ProducerId = one.ProducerId, FirstOffset = one.FirstOffset }));
        var enumerator = new RecordBatchEnumerator(records);
        while (enumerator.MoveNext())
        {
            RecordBatchView batch = enumerator.Current;
            if (ranges.IsAborted(batch))
            {
                aborted.Add(new LogBatch(batch.BaseOffset, batch.LastOffset));
            }
        }

        return aborted;
    }
}
