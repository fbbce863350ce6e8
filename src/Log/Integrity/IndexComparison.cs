using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>Compares the offset and time index files of a sealed segment with its batches, in order.</summary>
/// <remarks>It does not ask which batches have an entry, because that depends on a config that can change. Apache Kafka
/// may pair the position of an append's first batch with the offset of its last one.</remarks>
internal sealed class IndexComparison(IStorage storage, LogSegment segment)
{
    private readonly byte[]? _offsets = TryRead(storage, segment.Offsets.File, OffsetIndex.EntrySize);
    private readonly byte[]? _times = TryRead(storage, segment.Times.File, TimeIndex.EntrySize);

    private int _offsetSlot;
    private int _timeSlot;
    private long _newestMs = long.MinValue;
    private bool _hasSeenPosition;

    /// <summary>True once each entry has met its batch. An entry that matches none blocks all later ones.</summary>
    public bool IsOffsetIndexIntact => _offsets?.Length == _offsetSlot * OffsetIndex.EntrySize;

    /// <summary>Also false if it has lost its last entries, so that retention takes the segment for older.</summary>
    public bool IsTimeIndexIntact => HasMetAllTimes && _newestMs <= segment.MaxTimestampMs;

    private bool HasMetAllTimes => _times?.Length == _timeSlot * TimeIndex.EntrySize;

    public void Add(in BatchInfo batch, int position)
    {
        _newestMs = Math.Max(_newestMs, batch.MaxTimestampMs);
        if (_offsets is not null && !IsOffsetIndexIntact)
        {
            _hasSeenPosition |= OffsetIndex.PositionAt(_offsets, _offsetSlot) == position;
            if (_hasSeenPosition && Contains(batch, segment.Offsets.OffsetAt(_offsets, _offsetSlot)))
            {
                (_offsetSlot, _hasSeenPosition) = (_offsetSlot + 1, false);
            }
        }

        if (_times is not null && !HasMetAllTimes && Contains(batch, segment.Times.OffsetAt(_times, _timeSlot))
            && TimeIndex.TimestampAt(_times, _timeSlot) == batch.MaxTimestampMs)
        {
            _timeSlot++;
        }
    }

    private static byte[]? TryRead(IStorage storage, IndexFile index, int entrySize) =>
        index.IsDetached ? null : UncachedFile.TryRead(storage, index.Path, index.Count * entrySize);

    private static bool Contains(in BatchInfo batch, long offset) =>
        offset >= batch.BaseOffset && offset <= batch.LastOffset;
}
