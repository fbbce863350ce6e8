using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity;

/// <summary>Reads the batches that a segment has now, in slices, and holds nothing between them.</summary>
/// <remarks>It opens the file by its name, as the next start will: the segment's own handle would hide a file that was
/// removed or replaced. The log's owner can change the file meanwhile, so damage is only a suspicion.</remarks>
internal sealed class SegmentWalk(LogState log, LogSegment segment)
{
    // On a small machine, a request can wait for the core during a whole slice.
    private const int SliceBytes = 256 << 10;
    private const int ChunkBytes = 128 << 10;
    private const int MaxRanges = 32;

    private readonly int _end = segment.SizeBytes;
    private BatchLocation _next = new(0, segment.BaseOffset);
    private long _firstUnreported;
    private int _ranges;

    // No checksum covers the base offset and the leader epoch. Only the next batch can show that they are wrong.
    private PreviousBatch? _previous;

    public delegate void BatchVisitor(in BatchInfo batch, int position);

    /// <summary>Receives each intact batch.</summary>
    public Action<BatchScanner>? Read { get; init; }

    public int Position => _next.Position;

    public long OffsetSum { get; private set; }

    /// <summary>The sum of the digests of the batches so far.</summary>
    public long Digest { get; private set; }

    public BatchLocation Next => _next;

    public bool IsAtEnd => _next.Position >= _end;

    /// <summary>Returns the place of the damage at which the slice has ended, or null.</summary>
    public BatchLocation? ReadSlice(BatchVisitor? visit)
    {
        using UncachedFile? file = UncachedFile.TryOpen(
            log.OpenOptions.Storage, SegmentFiles.Path(log.Directory, segment.BaseOffset, SegmentFiles.Log));
        if (file is null)
        {
            return AllFrom(segment.BaseOffset);
        }

        using BatchScanner scanner = new(file, _next.Position, _end, checksCrc: true, ChunkBytes);
        for (long limit = (long)_next.Position + SliceBytes; scanner.Position < limit && scanner.MoveNext();)
        {
            BatchInfo batch = scanner.Info;
            if (FindDisorder(batch) is { } damage)
            {
                return Suspect(damage);
            }

            OffsetSum += batch.LastOffset;
            Digest += scanner.Digest;
            visit?.Invoke(batch, _next.Position);
            Read?.Invoke(scanner);
            _previous = new(_next, batch.BaseOffset, batch.LeaderEpoch, _previous?.Epoch ?? -1);
            _next = new BatchLocation((int)scanner.Position, batch.LastOffset + 1);
        }

        return scanner.IsTorn ? Suspect(_next) : null;
    }

    /// <summary>Continues at the first indexed batch after damage. The caller holds the segment.</summary>
    public void SkipDamage(BatchLocation damage)
    {
        _firstUnreported = SegmentReader.OffsetAfter(segment, damage.Position);
        int position = segment.Offsets.Lookup(_firstUnreported).Position;
        bool hasMore = position > damage.Position && _firstUnreported < segment.NextOffset;
        _next = new BatchLocation(hasMore ? Math.Min(position, _end) : _end, segment.BaseOffset);
        (_previous, _ranges) = (null, _ranges + 1);
    }

    private BatchLocation? FindDisorder(in BatchInfo batch)
    {
        if (_previous is { } before && BatchOrder.Judge(
            before.Place.Offset, before.BaseOffset, _next.Offset - 1, next: batch.BaseOffset) == OrderVerdict.Damaged)
        {
            // The range takes in both batches, because either may be the wrong one.
            return _next with { Offset = before.Place.Offset };
        }

        // Old data of Apache Kafka can lack epochs or start them again, so only a single outlier counts.
        if (_previous is { EpochBefore: >= 0, Epoch: not -1 } middle && middle.EpochBefore <= batch.LeaderEpoch
            && (middle.Epoch < middle.EpochBefore || middle.Epoch > batch.LeaderEpoch))
        {
            return middle.Place;
        }

        OrderVerdict verdict = BatchOrder.Judge(_next.Offset, batch.BaseOffset, batch.LastOffset, segment.NextOffset);
        return verdict == OrderVerdict.Damaged ? _next : null;
    }

    private BatchLocation Suspect(BatchLocation place)
    {
        long offset = Math.Max(place.Offset, _firstUnreported);
        return _ranges < MaxRanges ? place with { Offset = offset } : AllFrom(offset);
    }

    // Returns a location that marks all offsets from this one to the segment's end as damaged. A damaged range ends at
    // the next index entry, and no entry follows the end of the file.
    private BatchLocation AllFrom(long offset) => new(segment.SizeBytes, offset);

    private readonly record struct PreviousBatch(BatchLocation Place, long BaseOffset, int Epoch, int EpochBefore);
}
