using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Segments;

/// <summary>Detects indexes that belong to another segment or were damaged by a crash.</summary>
/// <remarks>By default checks only the last entries, with one or two reads. An undetected bad entry cannot cause a
/// wrong result: readers verify the entry that they use, and fall back to an earlier one.</remarks>
internal static class IndexCheck
{
    private const int ChunkBytes = 4096;

    // Limits the startup scan when the largest timestamp is far from the end.
    private const int MaxBytesSearched = 4 * 1024 * 1024;

    /// <param name="segment">A segment whose size and indexes are loaded.</param>
    /// <param name="limitOffset">The exclusive upper bound of the segment's offsets.</param>
    /// <param name="isThorough">True to check every entry.</param>
    public static bool IsPlausible(LogSegment segment, long limitOffset, int indexIntervalBytes, bool isThorough)
    {
        if (isThorough && !(segment.Offsets.IsOrdered(limitOffset, segment.SizeBytes)
            && segment.Times.IsOrdered(limitOffset)))
        {
            return false;
        }

        return IsOffsetIndexPlausible(segment, limitOffset, indexIntervalBytes)
            && IsTimeIndexPlausible(segment, limitOffset);
    }

    private static bool IsOffsetIndexPlausible(LogSegment segment, long limitOffset, int indexIntervalBytes)
    {
        int size = segment.SizeBytes;
        int position = 0;
        if (segment.Offsets.Last is { } last)
        {
            position = last.Position;
            if (last.Offset < segment.BaseOffset || last.Offset >= limitOffset || position < 0 || position >= size)
            {
                return false;
            }

            using var entry = new BatchScanner(segment.File, position, size, chunkBytes: ChunkBytes);
            if (!entry.MoveNext() || entry.BaseOffset < segment.BaseOffset || entry.LastOffset > last.Offset)
            {
                return false;
            }
        }

        // A batch more than one interval after the last entry would have its own entry.
        using var tail = new BatchScanner(segment.File, position, size, chunkBytes: ChunkBytes);
        while (tail.MoveNext())
        {
            if (tail.BatchPosition - position > indexIntervalBytes)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The last entry must match its batch and have the largest timestamp, because sealing and closing add
    /// such an entry.</summary>
    private static bool IsTimeIndexPlausible(LogSegment segment, long limitOffset)
    {
        int size = segment.SizeBytes;
        int position = 0;
        long newest = RecordBatchLayout.NoTimestamp;
        if (segment.Times.Last is { } last)
        {
            if (last.TimestampMs < 0 || last.Offset < segment.BaseOffset || last.Offset >= limitOffset
                || !SegmentReader.TryFindBatch(segment, last.Offset, size, out position, out _))
            {
                return false;
            }

            using var batch = new BatchScanner(segment.File, position, size, chunkBytes: ChunkBytes);
            if (!batch.MoveNext() || batch.BaseOffset > last.Offset || batch.MaxTimestampMs != last.TimestampMs)
            {
                return false;
            }

            newest = last.TimestampMs;
        }

        using var tail = new BatchScanner(segment.File, position, size, chunkBytes: ChunkBytes);
        while (tail.MoveNext() && tail.BatchPosition - position <= MaxBytesSearched)
        {
            if (tail.MaxTimestampMs > newest)
            {
                return false;
            }
        }

        return true;
    }
}
