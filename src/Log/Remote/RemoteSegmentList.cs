using System.Collections.Immutable;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote;

/// <summary>The remote segments of one partition, of every leader and in every state before the end of their deletion.
/// Immutable. A change or a lookup takes logarithmic time.</summary>
public sealed class RemoteSegmentList
{
    private static readonly Comparer<RemoteSegment> IdOrder =
        Comparer<RemoteSegment>.Create(static (left, right) => left.Id.CompareTo(right.Id));

    private static readonly Comparer<RemoteSegment> OffsetOrder = Comparer<RemoteSegment>.Create(static (left, right) =>
        left.StartOffset == right.StartOffset
            ? left.Id.CompareTo(right.Id)
            : left.StartOffset.CompareTo(right.StartOffset));

    private readonly ImmutableSortedSet<RemoteSegment> _byId;
    private readonly ImmutableSortedSet<RemoteSegment> _byOffset;

    // No segment spans more offsets. This bounds the search for those that hold an offset.
    private readonly long _maxSpan;

    private RemoteSegmentList(
        ImmutableSortedSet<RemoteSegment> byId, ImmutableSortedSet<RemoteSegment> byOffset, long maxSpan, long bytes)
    {
        _byId = byId;
        _byOffset = byOffset;
        _maxSpan = maxSpan;
        FinishedBytes = bytes;
    }

    public static RemoteSegmentList Empty { get; } = Of([]);

    /// <summary>The segments by start offset.</summary>
    public IReadOnlyList<RemoteSegment> All => _byOffset;

    /// <summary>The bytes of all finished copies, with overlaps and lost branches. Not for retention.</summary>
    public long FinishedBytes { get; }

    /// <param name="segments">Segments with distinct ids, in any order.</param>
    public static RemoteSegmentList Of(IReadOnlyList<RemoteSegment> segments) => new(
        segments.ToImmutableSortedSet(IdOrder), segments.ToImmutableSortedSet(OffsetOrder),
        segments.Count == 0 ? 0 : segments.Max(SpanOf), segments.Sum(FinishedBytesOf));

    public RemoteSegment? Find(Uuid id) =>
        Search(_byId, segment => segment.Id.CompareTo(id) >= 0) is var at && at < _byId.Count && _byId[at].Id == id
            ? _byId[at]
            : null;

    /// <summary>Adds a segment whose copy has started, or changes the state of a known one.</summary>
    /// <remarks>A state never goes back, and a deletion cannot finish before it has started. Such a change is dropped:
    /// a former leader can still write one.</remarks>
    public RemoteSegmentList With(RemoteSegment segment)
    {
        if (Find(segment.Id) is not { } known)
        {
            return segment.State == RemoteSegmentState.CopyStarted ? Add(segment) : this;
        }

        if (segment.State == RemoteSegmentState.DeleteFinished)
        {
            return known.State == RemoteSegmentState.DeleteStarted ? Remove(known) : this;
        }

        return segment.State >= known.State ? Remove(known).Add(segment) : this;
    }

    /// <summary>Returns the segments as a replica sees them.</summary>
    /// <param name="epochs">The replica's <see cref="LeaderEpochCache.Entries"/>.</param>
    public RemoteHistory In(IReadOnlyList<EpochEntry> epochs, long logEndOffset) => new(this, epochs, logEndOffset);

    /// <summary>Returns the segments that end at or after an offset, by start offset.</summary>
    internal IEnumerable<RemoteSegment> From(long offset)
    {
        long first = Math.Max(offset, 0) - _maxSpan;
        for (int i = Search(_byOffset, segment => segment.StartOffset >= first); i < _byOffset.Count; i++)
        {
            RemoteSegment segment = _byOffset[i];
            if (segment.EndOffset >= offset)
            {
                yield return segment;
            }
        }
    }

    /// <summary>Returns true if no segment that sorts at or before this one can reach beyond an offset.</summary>
    internal bool EndsSearchBack(RemoteSegment segment, long offset) => offset - segment.StartOffset >= _maxSpan;

    private static long SpanOf(RemoteSegment segment) => segment.EndOffset - segment.StartOffset;

    private static long FinishedBytesOf(RemoteSegment segment) =>
        segment.State == RemoteSegmentState.CopyFinished ? segment.SizeBytes : 0;

    /// <summary>Returns the first index from which a condition holds, or the count.</summary>
    private static int Search(ImmutableSortedSet<RemoteSegment> segments, Func<RemoteSegment, bool> isReached)
    {
        (int low, int high) = (0, segments.Count);
        while (low < high)
        {
            int middle = low + ((high - low) / 2);
            (low, high) = isReached(segments[middle]) ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private RemoteSegmentList Add(RemoteSegment segment) => new(
        _byId.Add(segment), _byOffset.Add(segment), Math.Max(_maxSpan, SpanOf(segment)),
        FinishedBytes + FinishedBytesOf(segment));

    private RemoteSegmentList Remove(RemoteSegment segment) => new(
        _byId.Remove(segment), _byOffset.Remove(segment), _maxSpan, FinishedBytes - FinishedBytesOf(segment));
}
