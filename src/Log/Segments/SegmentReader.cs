namespace KRaftSharp.Log.Segments;

/// <summary>Finds batches in a segment, for a thread that holds it.</summary>
internal static class SegmentReader
{
    public const int SearchChunkBytes = 1024;

    /// <summary>Finds the byte range from <paramref name="startOffset"/> up to
    /// <paramref name="upperOffset"/>.</summary>
    /// <param name="first">The start of the range, or the damage that hides it.</param>
    /// <returns>False if the segment has no records in the range.</returns>
    public static bool TryLocate(
        LogSegment segment, long startOffset, long upperOffset, int maxBytes, bool minOneBatch,
        out BatchLocation first, out int length)
    {
        length = 0;

        // The size is read before the next offset: see LogSegment.Publish.
        int size = segment.SizeBytes;
        BatchLocation bound = upperOffset >= segment.NextOffset
            ? new BatchLocation(size, upperOffset)
            : FindCached(segment, upperOffset, size);
        int end = Math.Min(bound.Position, size);
        first = FindCached(segment, startOffset, size);
        if (first.IsDamaged || first.Position >= end)
        {
            first = first.IsDamaged ? first : bound;
            return first.IsDamaged;
        }

        length = end - first.Position;
        if (length > maxBytes)
        {
            int firstBytes = first.SizeBytes > 0 ? first.SizeBytes : SizeAt(segment, first.Position, end);
            if (firstBytes == 0)
            {
                (first, length) = (first with { IsDamaged = true }, 0);
                return true;
            }

            int beyondLimit = minOneBatch ? firstBytes : 0;
            length = firstBytes <= maxBytes ? maxBytes : beyondLimit;
        }

        return true;
    }

    /// <summary>Finds the first batch that ends at or beyond an offset, or else damage that may hide it, or else
    /// <paramref name="end"/>.</summary>
    public static BatchLocation Find(LogSegment segment, long offset, int end)
    {
        using BatchScanner scanner = OpenBefore(segment, offset, end, out BatchLocation start);
        for (long expected = start.Offset; scanner.MoveNext() && scanner.BaseOffset >= expected;)
        {
            expected = scanner.LastOffset + 1;
            if (expected > offset)
            {
                BatchLocation found = new((int)scanner.BatchPosition, scanner.BaseOffset, scanner.SizeBytes);
                if (found.Offset <= offset && expected <= segment.NextOffset
                    && (scanner.MoveNext() ? scanner.BaseOffset >= expected : !scanner.IsTorn))
                {
                    return found;
                }

                break;
            }
        }

        return FindChecked(segment, offset, end, start);
    }

    /// <summary>Like <see cref="Find"/>, but trusts the headers. False can also mean damage.</summary>
    public static bool TryFindBatch(LogSegment segment, long offset, int end, out int position, out int sizeBytes)
    {
        using BatchScanner scanner = OpenBefore(segment, offset, end, out _);
        while (scanner.MoveNext())
        {
            if (scanner.LastOffset >= offset)
            {
                (position, sizeBytes) = ((int)scanner.BatchPosition, scanner.SizeBytes);
                return true;
            }
        }

        (position, sizeBytes) = (0, 0);
        return false;
    }

    /// <summary>Returns the digest of the batch that holds an offset, or null if none can be read. Any thread.
    /// </summary>
    public static long? DigestAt(LogSegment[] segments, long offset)
    {
        int floor = SegmentList.FindFloor(segments, offset);
        using LogSegment? segment = floor >= 0 && segments[floor].TryAcquire() ? segments[floor] : null;
        if (segment is null || !TryFindBatch(segment, offset, segment.SizeBytes, out int position, out _))
        {
            return null;
        }

        using BatchScanner scanner = new(segment.File, position, segment.SizeBytes, checksCrc: true);
        return scanner.MoveNext() && scanner.BaseOffset <= offset ? scanner.Digest : null;
    }

    /// <summary>Returns a scanner from the last index entry up to an offset. It skips entries that do not match the
    /// batch at their position, because either of the two may be damaged.</summary>
    public static BatchScanner OpenBefore(LogSegment segment, long offset, int end, out BatchLocation start)
    {
        while (offset >= segment.BaseOffset && segment.Offsets.Lookup(offset) is (long indexed, > 0 and int position)
            && indexed <= offset)
        {
            BatchScanner scanner = new(segment.File, position, end, chunkBytes: SearchChunkBytes);
            if (scanner.MoveNext() && scanner.BaseOffset >= segment.BaseOffset && scanner.LastOffset <= indexed)
            {
                start = new BatchLocation(position, scanner.BaseOffset);
                scanner.RepeatCurrent();
                return scanner;
            }

            scanner.Dispose();
            offset = indexed - 1;
        }

        start = new BatchLocation(0, segment.BaseOffset);
        return new BatchScanner(segment.File, 0, end, chunkBytes: SearchChunkBytes);
    }

    /// <summary>Returns the first offset after a damaged position that the index leads to.</summary>
    public static long OffsetAfter(LogSegment segment, int position)
    {
        int size = segment.SizeBytes;
        while (segment.Offsets.After(position) is (long offset, int next) && next < size)
        {
            if (SizeAt(segment, next, size) > 0)
            {
                return Math.Min(offset, segment.NextOffset);
            }

            position = next;
        }

        return segment.NextOffset;
    }

    /// <summary>Returns the offset of the first index entry at or beyond a position. Null if there is none, or if its
    /// batch shows that it is too low.</summary>
    public static long? IndexedOffsetFrom(LogSegment segment, int position)
    {
        if (segment.Offsets.After(position - 1) is not (long offset, int indexed))
        {
            return null;
        }

        using BatchScanner scanner = new(segment.File, indexed, segment.SizeBytes, chunkBytes: SearchChunkBytes);
        return scanner.MoveNext() && scanner.LastOffset <= offset ? offset : null;
    }

    /// <summary>Tells a gap from damage. It starts one index entry earlier, because only the batch before the indexed
    /// one shows whether its base offset is too low.</summary>
    private static BatchLocation FindChecked(LogSegment segment, long offset, int end, BatchLocation indexed)
    {
        OpenBefore(segment, indexed.Offset - 1, end, out BatchLocation start).Dispose();
        return SegmentCheck.Walk(segment, start, end, batch => batch.LastOffset >= offset);
    }

    private static BatchLocation FindCached(LogSegment segment, long offset, int end) =>
        segment.Recent.TryFind(offset, out int position) ? new(position, offset) : Find(segment, offset, end);

    private static int SizeAt(LogSegment segment, int position, int end)
    {
        using var scanner = new BatchScanner(segment.File, position, end, chunkBytes: SearchChunkBytes);
        return scanner.MoveNext() ? scanner.SizeBytes : 0;
    }
}
