using KRaftSharp.Log.Epochs;

namespace KRaftSharp.Log.Remote;

/// <summary>The finished remote segments that continue one replica's log into the past. Immutable, and free to
/// create.</summary>
/// <remarks>Replicas roll at different offsets, so segments can overlap. After an unclean election the store also holds
/// a lost branch with the same offsets. Two logs with the same epoch at an offset are equal up to that offset, so a
/// segment can be used up to the last offset at which its epochs agree with those of the log.</remarks>
public sealed class RemoteHistory
{
    private readonly RemoteSegmentList _segments;
    private readonly IReadOnlyList<EpochEntry> _epochs;
    private readonly long _logEndOffset;

    internal RemoteHistory(RemoteSegmentList segments, IReadOnlyList<EpochEntry> epochs, long logEndOffset)
    {
        _segments = segments;
        _epochs = epochs;
        _logEndOffset = logEndOffset;
    }

    /// <summary>The highest tiered offset of the log, or -1.</summary>
    public long HighestOffset
    {
        get
        {
            long highest = -1;
            foreach (RemoteSegment segment in _segments.Backward)
            {
                if (highest >= 0 && _segments.EndsSearchBack(segment, highest))
                {
                    break;
                }

                highest = Math.Max(highest, Usable(segment, wholeOnly: false)?.EndOffset ?? -1);
            }

            return highest;
        }
    }

    /// <summary>Returns the tiered offsets from an offset on, in order and each once.</summary>
    /// <remarks>Lazy. Offsets between two ranges are in no finished segment that this list knows.</remarks>
    public IEnumerable<RemoteRange> From(long offset) => Chain(offset, wholeOnly: false);

    /// <summary>Returns the range that starts at an offset, or null if the offset is not tiered.</summary>
    public RemoteRange? Find(long offset) =>
        From(offset).FirstOrDefault() is { Segment: not null } first && first.StartOffset == offset ? first : null;

    /// <summary>Returns the first offset, at or after the given one, that cannot be read from the store.</summary>
    public long ReadableEnd(long offset) => EndOfRun(offset, wholeOnly: false);

    /// <summary>Returns the first offset, at or after the given one, that is in no whole segment.</summary>
    public long CopiedEnd(long offset) => EndOfRun(offset, wholeOnly: true);

    /// <summary>Returns the bytes of the tiered offsets in an interval. Overlaps count once.</summary>
    /// <param name="endOffset">The first offset that does not count.</param>
    public long SizeBytes(long startOffset, long endOffset = long.MaxValue) => From(startOffset)
        .TakeWhile(range => range.StartOffset < endOffset)
        .Sum(range => (range with { EndOffset = Math.Min(range.EndOffset, endOffset - 1) }).SizeBytes);

    /// <summary>Returns true if the log can never need a segment again: it lies below the log start, or all its epochs
    /// are older than the log's first.</summary>
    /// <remarks>A segment of an epoch that the log does not know yet is a later leader's, and stays.</remarks>
    public bool IsObsolete(RemoteSegment segment, long logStartOffset) =>
        _epochs.Count > 0 && segment.Epochs is [.., var last] && last.Epoch <= _epochs[^1].Epoch
        && (segment.EndOffset < logStartOffset || last.Epoch < _epochs[0].Epoch);

    /// <summary>Returns the part of a segment that agrees with the log, or null. Ignores the segment's state.</summary>
    public RemoteRange? RangeOf(RemoteSegment segment)
    {
        if (_epochs.Count == 0)
        {
            return null;
        }

        long start = Math.Max(segment.StartOffset, _epochs[0].StartOffset);
        (long end, long agreeing) = (-1, 0);
        for (int i = 0; i < segment.Epochs.Count; i++)
        {
            if (IndexOf(segment.Epochs[i].Epoch) is not (>= 0 and int known))
            {
                continue;
            }

            // The log's first epoch has lost its true start with the older records.
            long first = Math.Max(segment.StartOffset, segment.Epochs[i].StartOffset);
            (start, first) = known == 0 ? (first, first) : (start, Math.Max(first, _epochs[known].StartOffset));
            long last = Math.Min(
                LastOffset(segment.Epochs, i, segment.EndOffset), LastOffset(_epochs, known, _logEndOffset - 1));
            (end, agreeing) = first <= last ? (last, agreeing + (last - first + 1)) : (end, agreeing);
        }

        bool isWhole = agreeing == segment.EndOffset - start + 1;
        return end < 0 ? null : new RemoteRange(segment, segment.StartOffset, end, isWhole);
    }

    private static long LastOffset(IReadOnlyList<EpochEntry> epochs, int index, long limit) =>
        index + 1 < epochs.Count ? Math.Min(epochs[index + 1].StartOffset - 1, limit) : limit;

    private int IndexOf(int epoch)
    {
        (int low, int high) = (0, _epochs.Count - 1);
        while (low < high)
        {
            int middle = low + ((high - low) / 2);
            (low, high) = _epochs[middle].Epoch >= epoch ? (low, middle) : (middle + 1, high);
        }

        return _epochs[low].Epoch == epoch ? low : -1;
    }

    private RemoteRange? Usable(RemoteSegment segment, bool wholeOnly) =>
        segment.State == RemoteSegmentState.CopyFinished && RangeOf(segment) is { } range
        && (range.IsWhole || !wholeOnly)
            ? range
            : null;

    private IEnumerable<RemoteRange> Chain(long offset, bool wholeOnly)
    {
        foreach (RemoteSegment segment in _segments.From(offset))
        {
            if (Usable(segment, wholeOnly) is { } range && range.EndOffset >= offset)
            {
                yield return range with { StartOffset = Math.Max(range.StartOffset, offset) };
                offset = range.EndOffset + 1;
            }
        }
    }

    private long EndOfRun(long offset, bool wholeOnly)
    {
        foreach (RemoteRange range in Chain(offset, wholeOnly))
        {
            if (range.StartOffset > offset)
            {
                break;
            }

            offset = range.EndOffset + 1;
        }

        return offset;
    }
}
