using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Finds and reads the batches of one remote segment. Not thread-safe.</summary>
internal sealed class RemoteSegmentReader(
    RemoteServices services, OpenSegment open, ReadAhead ahead, CancellationToken cancellation)
{
    private readonly byte[] _header = new byte[RecordBatchLayout.HeaderSize];

    public OpenSegment Open => open;

    private RemoteSegment Segment => open.Segment;

    /// <summary>Reads from the batch that holds an offset. Damage after the first batch only ends the result.</summary>
    /// <param name="maxBytes">Only the first batch may exceed it.</param>
    /// <param name="isBrief">See <see cref="SegmentBytes"/>.</param>
    public async Task<RemoteRecords> ReadAsync(long offset, long endOffset, int maxBytes, bool isBrief)
    {
        int? mark = offset <= Segment.StartOffset ? 0 : open.MarkOf(offset);

        // Before the first block is pinned: a reader that waits for a second part could stop the cache's queue.
        byte[] index = mark is null ? await services.IndexOfAsync(open, IndexKind.Offset, cancellation) : [];
        using SegmentBytes bytes = new(services.Cache, open, ahead, isBrief, cancellation);
        BatchPlace place = mark is { } position ? new(position, offset) : await SeekAsync(bytes, index, offset);
        RemoteRecords records = await TakeAsync(bytes, place, offset, endOffset, maxBytes);
        bytes.Pass(place.Position + (ahead.IsBackward ? RecordBatchLayout.HeaderSize : records.Records.Length));
        return records;
    }

    /// <summary>Starts before the wanted batch, so that its predecessor confirms its offsets.</summary>
    private async Task<BatchPlace> SeekAsync(SegmentBytes bytes, byte[] index, long offset)
    {
        int closest = SparseIndex.SlotBelowOffset(index, Segment.StartOffset, offset);
        BatchPlace start = new(0, Segment.StartOffset);
        int slot = closest;
        for (int step = 1; slot >= 0; slot -= step, step *= 2)
        {
            (long indexed, int position) = SparseIndex.OffsetEntry(index, Segment.StartOffset, slot);
            if (indexed < offset && await TryHeaderAtAsync(bytes, position) is { } batch && batch.LastOffset <= indexed)
            {
                start = new BatchPlace(position, batch.BaseOffset);
                break;
            }
        }

        BatchPlace found = await SkipAsync(bytes, start, offset);
        if (slot != closest)
        {
            // The batches were sound up to here, so the fault is that of the index.
            services.ReportBadIndex(open, $"entry {closest} of its offset index names no batch");
        }

        return found;
    }

    private async Task<BatchPlace> SkipAsync(SegmentBytes bytes, BatchPlace place, long offset)
    {
        BatchPlace? previous = null;
        while (place.Position < Segment.SizeBytes)
        {
            BatchHeader batch = await HeaderAtAsync(bytes, place.Position);
            if (batch.LastOffset >= offset && batch.BaseOffset <= place.Offset)
            {
                return place;
            }

            if (batch.LastOffset >= offset)
            {
                break;
            }

            if (BatchCheck.Judge(batch, place, Segment, next: null, place.Position == 0) == OrderVerdict.Damaged)
            {
                throw Damaged(place.Position, "overlaps the one before it");
            }

            (previous, place) = (place, place.After(batch));
        }

        // A gap. Damage in the header before it would look the same, and would hide records.
        if (previous is { } before)
        {
            (await TakeAsync(bytes, before, before.Offset, long.MaxValue, maxBytes: 0)).Dispose();
        }

        return place;
    }

    private async Task<RemoteRecords> TakeAsync(
        SegmentBytes bytes, BatchPlace start, long offset, long endOffset, int maxBytes)
    {
        int left = Segment.SizeBytes - start.Position;
        int minBytes = left == 0 ? 0 : await MinBytesAtAsync(bytes, start.Position);
        int size = Math.Clamp(maxBytes, minBytes, left);
        byte[] buffer = BytePool.Rent(size);
        try
        {
            int count = await bytes.CopyAsync(start.Position, buffer.AsMemory(0, size), minBytes);
            BatchPlace end = BatchCheck.SoundEnd(
                buffer.AsSpan(0, count), start, Segment, endOffset, maxBytes, out bool isAtEnd, out string? damage);
            if (end != start)
            {
                open.Mark(end.Offset, end.Position);
            }
            else if (damage is not null)
            {
                throw Damaged(start.Position, damage);
            }

            long next = isAtEnd ? Math.Max(end.Offset, Math.Min(endOffset, Segment.EndOffset + 1)) : end.Offset;
            return new RemoteRecords(
                buffer.AsMemory(0, end.Position - start.Position), offset, next, () => BytePool.Return(buffer));
        }
        catch
        {
            BytePool.Return(buffer);
            throw;
        }
    }

    /// <summary>Returns the size of a batch together with the header after it.</summary>
    private async ValueTask<int> MinBytesAtAsync(SegmentBytes bytes, int position)
    {
        int size = (await HeaderAtAsync(bytes, position)).SizeBytes;
        int after = Segment.SizeBytes - position - size;
        if (size > 4L * services.BlockBytes && after > 0)
        {
            // A damaged length must not cost the memory that it names.
            await HeaderAtAsync(bytes, position + size);
        }

        return size + Math.Min(after, RecordBatchLayout.HeaderSize);
    }

    private async ValueTask<BatchHeader> HeaderAtAsync(SegmentBytes bytes, int position) =>
        await TryHeaderAtAsync(bytes, position) ?? throw Damaged(position, "has no valid header");

    private async ValueTask<BatchHeader?> TryHeaderAtAsync(SegmentBytes bytes, int position)
    {
        if (position < 0 || position > Segment.SizeBytes - _header.Length)
        {
            return null;
        }

        await bytes.CopyAsync(position, _header, _header.Length);
        return BatchHeader.Parse(_header, position, Segment);
    }

    private ObjectStoreException Damaged(int position, string fault)
    {
        services.Cache.Distrust(Segment.Id);
        return open.Damaged(ObjectNames.Log, $"the batch at position {position} {fault}");
    }
}
