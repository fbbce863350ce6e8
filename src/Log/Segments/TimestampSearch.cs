using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Segments;

/// <summary>Finds records by time in a segment that the caller holds.</summary>
internal static class TimestampSearch
{
    /// <summary>The first record at or after an offset whose timestamp is at least the one given.</summary>
    public static TimestampedOffset? FindFirst(LogSegment segment, long timestampMs, long firstOffset)
    {
        int size = segment.SizeBytes;
        using var scanner = new BatchScanner(segment.File, StartOf(segment, timestampMs, size), size);
        while (scanner.MoveNext())
        {
            if (scanner.MaxTimestampMs < timestampMs || scanner.LastOffset < firstOffset)
            {
                continue;
            }

            if (RecordBatchView.TryParse(scanner.ReadBatch(), out RecordBatchView batch)
                && FindFirst(batch, timestampMs, firstOffset) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <inheritdoc cref="FindFirst(LogSegment, long, long)"/>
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

    /// <summary>Returns the search position from the time index, or 0 if the entry does not match its batch.</summary>
    private static int StartOf(LogSegment segment, long timestampMs, int size)
    {
        if (segment.Times.Lookup(timestampMs) is not { } entry
            || !SegmentReader.TryFindBatch(segment, entry.Offset, size, out int position, out _))
        {
            return 0;
        }

        using var scanner = new BatchScanner(segment.File, position, size, chunkBytes: RecordBatchLayout.HeaderSize);
        return scanner.MoveNext() && scanner.BaseOffset <= entry.Offset && scanner.MaxTimestampMs == entry.TimestampMs
            ? position
            : 0;
    }
}
