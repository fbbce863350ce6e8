using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Reads the part of a replica's log that is only in tiered storage (KIP-405). Any thread.</summary>
/// <remarks>A failure is a <see cref="RemoteReadException"/> or an <see cref="ObjectStoreException"/>. Only an offset
/// below the log start is out of range.</remarks>
public sealed class RemoteLog(PartitionLog log, RemoteServices services, CancellationToken cancellation)
{
    // A first read of less than this probably looks for one record.
    private const int BriefBytes = 128 * 1024;

    private readonly RemoteLineage _lineage = new(log, services, cancellation);

    /// <summary>Reads from the first batch at or after an offset, within one segment. It can be a local one.</summary>
    /// <param name="maxBytes">Only the first batch may exceed it.</param>
    public Task<RemoteRecords> ReadAsync(long offset, long endOffset, int maxBytes, bool isReadCommitted) =>
        RetryAsync(async () =>
        {
            for (long next = offset; ;)
            {
                RemoteRecords records = ReadLocal(next, endOffset, maxBytes, isReadCommitted)
                    ?? await WithAbortsAsync(await ReadForwardAsync(next, endOffset, maxBytes), isReadCommitted);
                if (!records.Records.IsEmpty || (next = records.NextOffset) >= endOffset)
                {
                    return records;
                }

                records.Dispose();
            }
        });

    /// <summary>Reads from the store even if the offset is local, for a repair. Returns no records if the store has no
    /// intact copy of the offset.</summary>
    public Task<RemoteRecords> ReadStoredAsync(long offset, int maxBytes) => RetryAsync(async () =>
    {
        try
        {
            return _lineage.History is not { } history || history.Find(offset) is not null
                ? await ReadForwardAsync(offset, long.MaxValue, maxBytes)
                : new RemoteRecords(default, offset, offset, null);
        }
        catch (ObjectStoreException error) when (error.IsUnreadableObject)
        {
            return new RemoteRecords(default, offset, offset, null);
        }
    });

    /// <summary>Reads the last batches of a range that ends at or below the local start.</summary>
    public Task<RemoteRecords> ReadLastAsync(long offset, long endOffset, int maxBytes, bool isReadCommitted) =>
        RetryAsync(async () =>
        {
            RemoteSegment segment = _lineage.RangeAt(endOffset - 1).Segment;
            RemoteSegmentReader reader = await _lineage.OpenAsync(segment, isBackward: true);
            double offsetsPerByte = (segment.EndOffset - segment.StartOffset + 1.0) / Math.Max(1, segment.SizeBytes);
            long guess = endOffset - 1 - (long)(offsetsPerByte * maxBytes / 2);
            for (long next = Math.Max(guess, Math.Max(offset, segment.StartOffset)); ;)
            {
                RemoteRecords records = await reader.ReadAsync(next, endOffset, maxBytes, isBrief: false);
                if ((next = records.NextOffset) >= endOffset)
                {
                    return await WithAbortsAsync(records, isReadCommitted);
                }

                records.Dispose();
            }
        });

    /// <summary>Finds the first remote record whose timestamp is at least the one given.</summary>
    public Task<TimestampedOffset?> FindOffsetAsync(long timestampMs) =>
        RetryAsync(() => new RemoteTimeSearch(_lineage).FindFirstAsync(timestampMs));

    /// <summary>Finds the first record with the highest timestamp of the whole log.</summary>
    /// <param name="local">The result of the local log.</param>
    public Task<TimestampedOffset?> FindMaxTimestampAsync(TimestampedOffset? local) =>
        RetryAsync(() => new RemoteTimeSearch(_lineage).FindMaxAsync(local));

    /// <summary>Estimates the size of the offsets of a range that are below the local start.</summary>
    public long EstimateBytes(long from, long to) =>
        _lineage.History?.SizeBytes(from, Math.Min(to, log.LocalStartOffset)) ?? 0;

    /// <summary>Reads once more if retention has overtaken the read, or if this node's catalog was behind.</summary>
    private async Task<T> RetryAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception error) when (_lineage.History is not null
            && error is RemoteReadException or ObjectStoreException { Error: ObjectStoreError.Missing })
        {
            try
            {
                await services.Catalog.CatchUpAsync(log.TopicId, log.TopicPartition.Partition, cancellation);
            }
            catch (ObjectStoreException)
            {
                // The second read then reports the error of the first.
            }
        }

        return await read();
    }

    private async Task<RemoteRecords> ReadForwardAsync(long offset, long endOffset, int maxBytes)
    {
        RemoteRange range = _lineage.RangeAt(offset);
        RemoteSegmentReader reader = await _lineage.OpenAsync(range.Segment);
        bool isBrief = maxBytes < BriefBytes && reader.Open.MarkOf(offset) is null;
        return await reader.ReadAsync(offset, Math.Min(endOffset, range.EndOffset + 1), maxBytes, isBrief);
    }

    private async ValueTask<RemoteRecords> WithAbortsAsync(RemoteRecords records, bool isReadCommitted)
    {
        try
        {
            records.Aborted = isReadCommitted ? await AbortSearch.RunAsync(_lineage, records) : [];
            return records;
        }
        catch
        {
            records.Dispose();
            throw;
        }
    }

    /// <summary>Returns null if the offset is only in the store.</summary>
    private RemoteRecords? ReadLocal(long offset, long endOffset, int maxBytes, bool isReadCommitted)
    {
        if (offset >= endOffset)
        {
            return new RemoteRecords(default, offset, offset, null);
        }

        LogReadResult read = log.Read(offset, maxBytes, endOffset, minOneBatch: true);
        if (read.Error != ErrorCode.None)
        {
            return read.Error == ErrorCode.OffsetMovedToTieredStorage
                ? null
                : throw new RemoteReadException(read.Error, $"Cannot read offset {offset} of {log.TopicPartition}");
        }

        RecordBatchEnumerator batches = new(read.Records.Span);
        long next = endOffset;
        while (batches.MoveNext())
        {
            next = batches.Current.NextOffset;
        }

        return new RemoteRecords(read.Records[..batches.BytesUsed], offset, next, read.Dispose)
        {
            Aborted = isReadCommitted ? log.AbortedTransactions(offset, read) : [],
        };
    }
}
