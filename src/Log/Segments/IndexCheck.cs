using KRaftSharp.Log.Indexes;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Segments;

/// <summary>Loads the indexes of a segment, and detects those that belong to another one or were damaged.</summary>
/// <remarks>Checks only the last entries, with a few small reads. An undetected bad entry cannot cause a wrong result:
/// readers verify the entry that they use, and fall back to an earlier one.</remarks>
internal static class IndexCheck
{
    private const int ChunkBytes = 512;

    // Limits the check when the largest timestamp is far from the end. The scan checks the rest.
    private const int MaxBytesSearched = 4 * 1024 * 1024;

    // A start does not know the topic's interval yet, and Apache Kafka may index only one batch of each append.
    private const int MaxUnindexedBytes = 2 * 1024 * 1024;

    /// <summary>Returns null if the segment must be scanned.</summary>
    /// <param name="limitOffset">The exclusive upper bound of the segment's offsets.</param>
    public static SegmentEnd? TryLoad(LogSegment segment, long limitOffset) =>
        segment.Offsets.File.TryLoad() & segment.Times.File.TryLoad() ? Check(segment, limitOffset) : null;

    /// <summary>Does the same for the batches below an offset, and gives the segment their size. A crash may have left
    /// anything after them and their entries.</summary>
    public static SegmentEnd? TryLoadUpTo(LogSegment segment, long offset)
    {
        if (!segment.Offsets.File.TryLoad(mayBeTorn: true) || !segment.Times.File.TryLoad(mayBeTorn: true))
        {
            return null;
        }

        segment.Offsets.TruncateToOffset(offset);
        segment.Times.TruncateToOffset(offset);
        if (!SegmentReader.TryFindBatch(segment, offset - 1, segment.SizeBytes, out int position, out int sizeBytes))
        {
            return null;
        }

        segment.SetLoadedSize(position + sizeBytes);
        return Check(segment, offset) is { } end && end.NextOffset == offset ? end : null;
    }

    private static SegmentEnd? Check(LogSegment segment, long limitOffset)
    {
        int indexed = 0;
        if (segment.Offsets.Last is (long offset, int position))
        {
            indexed = position;
            using BatchScanner batch = new(segment.File, position, segment.SizeBytes, chunkBytes: ChunkBytes);
            if (offset >= limitOffset || position <= 0 || !batch.MoveNext()
                || batch.BaseOffset < segment.BaseOffset || batch.LastOffset > offset
                || batch.MaxTimestampMs > (segment.Times.Last?.TimestampMs ?? RecordBatchLayout.NoTimestamp))
            {
                return null;
            }
        }

        return IsTimeIndexPlausible(segment, indexed) && SegmentEnd.Read(segment) is { IsWhole: true } end
            && end.NextOffset <= limitOffset && segment.IndexedOffset < end.NextOffset
            && end.LastPosition - indexed <= MaxUnindexedBytes
                ? end
                : null;
    }

    /// <summary>The last entry must match its batch, and have the largest timestamp up to the last entry of the offset
    /// index, because both indexes get their entries together.</summary>
    private static bool IsTimeIndexPlausible(LogSegment segment, int indexed)
    {
        int position = 0;
        long newestMs = RecordBatchLayout.NoTimestamp;
        if (segment.Times.Last is { } last)
        {
            newestMs = last.TimestampMs;
            position = TimestampSearch.PositionOf(segment, last, segment.SizeBytes) ?? -1;
            if (newestMs < 0 || position < 0)
            {
                return false;
            }
        }

        using BatchScanner later = new(segment.File, position, indexed, chunkBytes: IndexSearch.PageBytes);
        while (later.Position - position <= MaxBytesSearched && later.MoveNext())
        {
            if (later.MaxTimestampMs > newestMs)
            {
                return false;
            }
        }

        return true;
    }
}
