using System.Collections;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote;

/// <summary>The remote segments of one partition, of every leader and in every state before the end of their deletion.
/// Immutable. A change or a lookup takes logarithmic time.</summary>
/// <remarks>Every broker has the lists of the whole cluster. To save heap, a list holds its segments as bytes
/// (<see cref="PackedSegments"/>) and not as objects. Each read therefore makes a new object: compare segments by their
/// ids. See "The catalog" in docs/internals/tiering.md.</remarks>
public sealed class RemoteSegmentList
{
    private readonly RemotePartition? _partition;
    private readonly PackedSet _byId;
    private readonly PackedSet _byOffset;
    private readonly int _count;

    // No segment spans more offsets. This bounds the search for those that hold an offset.
    private readonly long _maxSpan;

    private RemoteSegmentList(
        RemotePartition? partition, PackedSet byId, PackedSet byOffset, int count, long maxSpan, long bytes)
    {
        (_partition, _byId, _byOffset) = (partition, byId, byOffset);
        (_count, _maxSpan, FinishedBytes) = (count, maxSpan, bytes);
    }

    public static RemoteSegmentList Empty { get; } = Of([]);

    /// <summary>The partition of a list that has segments.</summary>
    public RemotePartition Partition => _partition ?? throw new InvalidOperationException("The list is empty.");

    /// <summary>The segments by start offset. The indexer walks from the nearer end.</summary>
    public IReadOnlyList<RemoteSegment> All => new Segments(this);

    /// <summary>The bytes of all finished copies. Retention must not use it, because it also counts copies that
    /// overlap, and records that an unclean election has replaced. See "Lineage" in
    /// docs/internals/tiering.md.</summary>
    public long FinishedBytes { get; }

    internal IEnumerable<RemoteSegment> Backward => _byOffset.Backward().Select(Unpack);

    /// <param name="segments">Segments of one partition with distinct ids, in any order.</param>
    public static RemoteSegmentList Of(IReadOnlyList<RemoteSegment> segments) => new(
        segments is [var first, ..] ? first.Partition : null, PackedSet.Of(segments.Select(PackId)),
        PackedSet.Of(segments.Select(PackedSegments.Pack)), segments.Count,
        segments.Count == 0 ? 0 : segments.Max(SpanOf), segments.Sum(FinishedBytesOf));

    public RemoteSegment? Find(Uuid id) =>
        _byId.From(PackedSegments.PackId(id, 0)).FirstOrDefault() is { IsEmpty: false } entry
        && PackedSegments.UnpackId(entry) is var found && found.Id == id
            ? Unpack(_byOffset.From(PackedSegments.KeyOf(found.StartOffset, id)).First())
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
    internal IEnumerable<RemoteSegment> From(long offset) => _byOffset
        .From(PackedSegments.KeyOf(Math.Max(offset, 0) - _maxSpan)).Select(Unpack)
        .Where(segment => segment.EndOffset >= offset);

    /// <summary>Returns true if no segment that sorts at or before this one can reach beyond an offset.</summary>
    internal bool EndsSearchBack(RemoteSegment segment, long offset) => offset - segment.StartOffset >= _maxSpan;

    private static long SpanOf(RemoteSegment segment) => segment.EndOffset - segment.StartOffset;

    private static long FinishedBytesOf(RemoteSegment segment) =>
        segment.State == RemoteSegmentState.CopyFinished ? segment.SizeBytes : 0;

    private static ReadOnlyMemory<byte> PackId(RemoteSegment segment) =>
        PackedSegments.PackId(segment.Id, segment.StartOffset);

    private RemoteSegment Unpack(ReadOnlyMemory<byte> bytes) => PackedSegments.Unpack(bytes, Partition);

    private RemoteSegmentList Add(RemoteSegment segment) => new(
        segment.Partition, _byId.With(PackId(segment)), _byOffset.With(PackedSegments.Pack(segment)), _count + 1,
        Math.Max(_maxSpan, SpanOf(segment)), FinishedBytes + FinishedBytesOf(segment));

    private RemoteSegmentList Remove(RemoteSegment segment) => new(
        _partition, _byId.Without(PackId(segment)), _byOffset.Without(PackedSegments.Pack(segment)), _count - 1,
        _maxSpan, FinishedBytes - FinishedBytesOf(segment));

    private sealed class Segments(RemoteSegmentList list) : IReadOnlyList<RemoteSegment>
    {
        public int Count => list._count;

        public RemoteSegment this[int index] => list.Unpack(index <= Count / 2
            ? list._byOffset.From(default).ElementAt(index)
            : list._byOffset.Backward().ElementAt(Count - 1 - index));

        public IEnumerator<RemoteSegment> GetEnumerator() =>
            list._byOffset.From(default).Select(list.Unpack).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
