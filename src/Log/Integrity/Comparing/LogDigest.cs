using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>Computes the digests of a snapshot in slices, on any thread. Right replicas get the same ones.</summary>
/// <remarks>A digest is a sum, so it does not depend on the borders of segments. With one part, it takes what the last
/// scan has read from <see cref="LogSegment.Scanned"/>. With more, it reads everything, and so proves it intact.
/// </remarks>
/// <param name="maxKeySlots">Limits the memory. More keys than three quarters of it take further passes.</param>
public sealed class LogDigest(LogSnapshot snapshot, DigestRange range, long salt, int maxKeySlots = 1 << 21)
{
    private const int SliceBytes = 1 << 20;
    private const int ChunkBytes = 128 << 10;

    private readonly LiveRecords? _live = snapshot.IsByKey ? new(snapshot, range, salt, maxKeySlots) : null;
    private readonly long[] _sums = new long[range.Parts];
    private int _part;
    private BatchLocation? _next;

    /// <summary>Null until all is read.</summary>
    public IReadOnlyList<long>? Sums { get; private set; }

    /// <summary>The reason why there will be no sums, or null.</summary>
    public string? Failure { get; private set; }

    public bool IsDone => Sums is not null || Failure is not null;

    /// <summary>Reads the next slice, and returns its size.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public int Step()
    {
        if (_part == snapshot.Parts.Count || snapshot.Parts[_part].Segment.BaseOffset >= range.To)
        {
            EndPass();
            return 0;
        }

        LogSnapshot.Part part = snapshot.Parts[_part];
        BatchLocation start = _next ?? StartOf(part);
        _next = Read(part, start);
        _part += _next is null ? 1 : 0;
        if (part.Segment.Version != part.Version)
        {
            Failure = "its log was truncated meanwhile";
        }

        return Math.Clamp((_next?.Position ?? part.SizeBytes) - start.Position, 0, 2 * SliceBytes);
    }

    private BatchLocation StartOf(LogSnapshot.Part part)
    {
        LogSegment segment = part.Segment;
        if (part.NextOffset <= range.From)
        {
            return new BatchLocation(part.SizeBytes, part.NextOffset);
        }

        if (_live is null && range.Parts == 1 && segment.BaseOffset >= range.From
            && segment.Scanned is { } scanned && scanned.Version == part.Version && scanned.End.Offset <= range.To)
        {
            _sums[0] += scanned.Digest;
            return scanned.End;
        }

        SegmentReader.OpenBefore(segment, range.From, part.SizeBytes, out BatchLocation start).Dispose();
        return start;
    }

    /// <summary>Returns the place at which to continue, or null at the end of the segment or the range.</summary>
    private BatchLocation? Read(LogSnapshot.Part part, BatchLocation at)
    {
        using BatchScanner scanner = new(
            new UncachedFile(part.Segment.File), at.Position, part.SizeBytes, checksCrc: true, ChunkBytes);
        for (long limit = (long)at.Position + SliceBytes; scanner.MoveNext() && scanner.BaseOffset < range.To;)
        {
            if (!Add(scanner))
            {
                Failure = $"its batch at offset {scanner.BaseOffset} has invalid records";
                return null;
            }

            at = new BatchLocation((int)scanner.Position, scanner.LastOffset + 1);
            if (at.Position >= limit)
            {
                return at;
            }
        }

        // A routine comparison leaves the finding to the replica's own scan. A repair must not wait for that.
        if (scanner.IsTorn && range.Parts > 1)
        {
            snapshot.Log.State.Damage.NoteUnreadable(part.Segment, part.Version, at);
        }

        Failure = scanner.IsTorn ? "its log is corrupt" : null;
        return null;
    }

    private bool Add(BatchScanner batch)
    {
        if (_live is not null)
        {
            return RecordBatchView.TryParseStored(batch.ReadBatch(), out RecordBatchView view) && _live.Add(view);
        }

        if (range.Contains(batch.LastOffset))
        {
            // It counts at both ends, so that a difference names all its offsets.
            int first = range.PartOf(Math.Max(batch.BaseOffset, range.From)), last = range.PartOf(batch.LastOffset);
            _sums[first] += batch.Digest;
            _sums[last] += last == first ? 0 : batch.Digest;
        }

        return true;
    }

    private void EndPass()
    {
        _part = 0;
        if (_live?.EndPass(_sums) == true)
        {
            return;
        }

        // The others have compacted beyond this transaction, so this replica has missed its marker.
        if (_live is not null && snapshot.Bounds.StableOffset < range.To && range.From < range.To)
        {
            long open = Math.Max(snapshot.Bounds.StableOffset, range.From);
            _sums[range.PartOf(open)] += Digests.Of(open, uint.MaxValue);
        }

        Sums = _sums;
    }
}
