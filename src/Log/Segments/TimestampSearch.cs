using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Segments;

/// <summary>Finds records by time in a segment that the caller holds.</summary>
internal static class TimestampSearch
{
    // Many searches can wait for the disk at once. The heap has room for only one to decompress a batch of any size.
    private static readonly Lock Decoding = new();

    /// <summary>The first record at or after an offset whose timestamp is at least the one given.</summary>
    /// <param name="stop">The place where the search has ended, which may be damaged.</param>
    public static TimestampedOffset? FindFirst(
        LogSegment segment, long timestampMs, long firstOffset, out BatchLocation stop)
    {
        int size = segment.SizeBytes;
        long from = Math.Max(Math.Max(firstOffset, segment.BaseOffset), StartOf(segment, timestampMs, size));
        TimestampedOffset? found = null;
        stop = SegmentReader.Find(segment, from, size);
        stop = stop.IsDamaged ? stop : SegmentCheck.Walk(segment, stop, size, HasRecord);
        return found;

        bool HasRecord(BatchScanner scanner) => scanner.MaxTimestampMs >= timestampMs
            && RecordBatchView.TryParseStored(scanner.ReadBatch(), out RecordBatchView batch)
            && (found = Decode(batch)) is not null;

        TimestampedOffset? Decode(RecordBatchView batch)
        {
            lock (Decoding)
            {
                return FindFirst(batch, timestampMs, firstOffset);
            }
        }
    }

    /// <summary>Does the same within one batch.</summary>
    public static TimestampedOffset? FindFirst(RecordBatchView batch, long timestampMs, long firstOffset)
    {
        using var records = new RecordReader(batch, skipsContents: true);
        while (records.MoveNext())
        {
            ref readonly RecordView record = ref records.Current;
            if (record.Timestamp >= timestampMs && record.Offset >= firstOffset)
            {
                return new TimestampedOffset(record.Timestamp, record.Offset, batch.PartitionLeaderEpoch);
            }
        }

        return null;
    }

    /// <summary>Returns the position of a time index entry's batch, or null if the two do not match.</summary>
    public static int? PositionOf(LogSegment segment, (long TimestampMs, long Offset) entry, int size)
    {
        if (!SegmentReader.TryFindBatch(segment, entry.Offset, size, out int position, out _))
        {
            return null;
        }

        using var scanner = new BatchScanner(segment.File, position, size, chunkBytes: RecordBatchLayout.HeaderSize);
        return scanner.MoveNext() && scanner.BaseOffset <= entry.Offset && scanner.MaxTimestampMs == entry.TimestampMs
            ? position
            : null;
    }

    /// <summary>Returns the search offset from the time index, or 0 if the entry does not match its batch.</summary>
    private static long StartOf(LogSegment segment, long timestampMs, int size) =>
        segment.Times.Lookup(timestampMs) is { } entry && PositionOf(segment, entry, size) is not null
            ? entry.Offset
            : 0;
}
