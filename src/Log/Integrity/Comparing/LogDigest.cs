using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>Computes the digests of a <see cref="LogSnapshot"/>, in slices and on any thread. Replicas with the same
/// records get the same digests, so they can be compared without sending the records.</summary>
/// <remarks>
/// <para>A digest is a sum of hashes: of each batch, or of each live record of a compacted log. So it does not depend
/// on the borders of segments, and a replica that has rolled at offset 500 agrees with one that has rolled at
/// 700.</para>
/// <para>If the <see cref="DigestRange"/> has one part, the digest reuses what the last scan has read
/// (<see cref="LogSegment.Scanned"/>). With more parts, which show where two replicas differ, it reads the whole range,
/// and so also proves it intact. See docs/internals/log.md.</para>
/// </remarks>
/// <param name="maxKeySlots">Limits the memory. More keys than three quarters of it take further passes.</param>
public sealed class LogDigest(LogSnapshot snapshot, DigestRange range, long salt, int maxKeySlots = 1 << 21)
{
    /// <inheritdoc cref="KeyTable.Slices"/>
    public const int Slices = KeyTable.Slices;

    private const int SliceBytes = 1 << 20;
    private const int ChunkBytes = 128 << 10;

    private readonly LiveRecords? _live = snapshot.IsByKey ? new(snapshot, range, salt, maxKeySlots) : null;
    private readonly long[] _sums = new long[range.Parts];
    private int _part;
    private BatchLocation? _next;
    private SegmentVerification? _scan;

    /// <summary>If set, the digest makes only one pass, and also scrubs each segment that it reads whole. The
    /// background scan can then skip those segments.</summary>
    public (CleanerTarget Target, Action<FindingKind, string> Found)? Scrubbing { get; init; }

    /// <summary>The sums of <see cref="Scrubbing"/> by key; see <see cref="KeyTable.SliceSums"/>.</summary>
    public IReadOnlyList<long> SliceSums { get; private set; } = [];

    /// <summary>True if the <see cref="Failure"/> is that the cleaner, retention or a truncation was faster.</summary>
    public bool IsOutdated { get; private set; }

    /// <summary>Null until all is read.</summary>
    public IReadOnlyList<long>? Sums { get; private set; }

    /// <summary>The reason why there will be no sums, or null.</summary>
    public string? Failure { get; private set; }

    public bool IsDone => Sums is not null || Failure is not null;

    /// <summary>Reads the next slice, and returns its size. May complete on the owner's strand.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public async Task<int> StepAsync()
    {
        if (_part == snapshot.Parts.Count || snapshot.Parts[_part].Segment.BaseOffset >= range.To)
        {
            EndPass();
            return 0;
        }

        LogSnapshot.Part part = snapshot.Parts[_part];
        _next ??= KnownStart(part);
        if (_next?.Position >= part.SizeBytes)
        {
            (_next, _part) = (null, _part + 1);
            return 0;
        }

        using LogSegment? held = part.Segment.TryAcquire() ? part.Segment : null;
        int bytes = held is null ? 0 : await ReadAsync(part);
        IsOutdated |= held?.Version != part.Version;
        Failure = IsOutdated ? "its log has changed meanwhile" : Failure;
        return bytes;
    }

    /// <summary>Returns the place up to which a segment need not be read, or null.</summary>
    private BatchLocation? KnownStart(LogSnapshot.Part part)
    {
        LogSegment segment = part.Segment;
        if (part.NextOffset <= range.From)
        {
            return new BatchLocation(part.SizeBytes, part.NextOffset);
        }

        if (_scan is null && _live is null && range.Parts == 1 && segment.BaseOffset >= range.From
            && segment.Scanned is { } scanned && scanned.Version == part.Version && scanned.End.Offset <= range.To)
        {
            _sums[0] += scanned.Digest;
            return scanned.End;
        }

        return null;
    }

    private async Task<int> ReadAsync(LogSnapshot.Part part)
    {
        LogSegment segment = part.Segment;
        if (_next is null && Scrubbing is var (target, found))
        {
            return await ScanAsync(_scan ??= new SegmentVerification(target, segment, found, Add));
        }

        if (_next is not { } start)
        {
            SegmentReader.OpenBefore(segment, range.From, part.SizeBytes, out start).Dispose();
        }

        _next = Read(part, start);
        _part += _next is null ? 1 : 0;
        return Math.Clamp((_next?.Position ?? part.SizeBytes) - start.Position, 0, 2 * SliceBytes);
    }

    private async Task<int> ScanAsync(SegmentVerification scan)
    {
        int bytes = await scan.StepAsync();
        if (scan.IsDone)
        {
            bool isIntact = scan.IsIntact;
            (scan.Segment.IsScannedAhead, IsOutdated) = (isIntact, !isIntact);
            (_scan, _part) = (null, _part + 1);
        }

        return bytes;
    }

    /// <summary>Returns the place at which to continue, or null at the end of the segment or the range.</summary>
    private BatchLocation? Read(LogSnapshot.Part part, BatchLocation at)
    {
        using BatchScanner scanner = new(
            new UncachedFile(part.Segment.File), at.Position, part.SizeBytes, checksCrc: true, ChunkBytes);
        for (long limit = (long)at.Position + SliceBytes; scanner.MoveNext() && scanner.BaseOffset < range.To;)
        {
            Add(scanner);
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

        Failure = scanner.IsTorn ? "its log is corrupt" : Failure;
        return null;
    }

    private void Add(BatchScanner batch)
    {
        if (_live is not null)
        {
            if (!RecordBatchView.TryParseStored(batch.ReadBatch(), out RecordBatchView view) || !_live.Add(view))
            {
                Failure = $"its batch at offset {batch.BaseOffset} has invalid records";
            }
        }
        else if (range.Contains(batch.LastOffset))
        {
            // Add the batch to the parts of both its first and its last offset, so that a reported difference covers
            // all its offsets.
            int first = range.PartOf(Math.Max(batch.BaseOffset, range.From)), last = range.PartOf(batch.LastOffset);
            _sums[first] += batch.Digest;
            _sums[last] += last == first ? 0 : batch.Digest;
        }
    }

    private void EndPass()
    {
        _part = 0;
        SliceSums = Scrubbing is null ? [] : _live?.SliceSums() ?? [];
        if (_live?.EndPass(_sums) == true && Scrubbing is null)
        {
            return;
        }

        // The others have compacted beyond this transaction, so this replica has missed its marker.
        if (_live is not null && snapshot.Bounds.StableOffset < range.To && range.From < range.To)
        {
            long open = Math.Max(snapshot.Bounds.StableOffset, range.From);
            long digest = Digests.Of(open, uint.MaxValue);
            _sums[range.PartOf(open)] += digest;
            SliceSums = [.. SliceSums.Select(sum => sum + digest)];
        }

        Sums = _sums;
    }
}
