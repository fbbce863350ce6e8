using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>Checks the files of one segment in steps. It notes damaged records, and rebuilds damaged indexes.</summary>
/// <remarks>Retention, compaction and truncation change files on the owner's strand. So each suspicion goes there,
/// and counts only if the segment is still unchanged.</remarks>
internal sealed class SegmentVerification
{
    private readonly CleanerTarget _target;
    private readonly LogState _log;
    private readonly int _version;
    private readonly bool _isSealed;
    private readonly Action<FindingKind, string> _found;
    private SegmentWalk _walk;
    private IndexComparison? _indexes;
    private SegmentIndexer? _reindexed;
    private bool _isDamaged;

    /// <param name="read">Receives each intact batch once.</param>
    public SegmentVerification(
        CleanerTarget target, LogSegment segment, Action<FindingKind, string> found, Action<BatchScanner>? read = null)
    {
        (_target, _log, Segment, _found) = (target, target.Log.State, segment, found);

        // In this order, a truncation or a roll between the lines cannot pair a size with the wrong indexes.
        _version = segment.Version;
        _isSealed = _log.Segments.All is [.., var active] && active != segment;
        _walk = new SegmentWalk(_log, segment) { Read = read };
    }

    public LogSegment Segment { get; }

    public bool IsDone { get; private set; }

    /// <summary>True if it has read the segment to its end, and met no damage and no change.</summary>
    public bool IsIntact => _walk.IsAtEnd && !_isDamaged && IsUnchanged;

    /// <summary>True if the check must start again.</summary>
    public bool WasTruncated => int.IsOddInteger(_version) || _version != Segment.Version;

    private IStorage Storage => _log.OpenOptions.Storage;

    private bool IsUnchanged =>
        !WasTruncated && !_log.IsClosed && !_log.IsOffline && _log.Segments.All.Contains(Segment)
        && !Segment.IsLeaving;

    /// <summary>Checks the next slice, and returns its size. May complete on the owner's strand.</summary>
    /// <exception cref="StorageException">A file cannot be opened or written.</exception>
    public async Task<int> StepAsync()
    {
        int start = _walk.Position;
        _indexes ??= _isSealed ? new IndexComparison(Storage, Segment) : null;
        SegmentWalk.BatchVisitor? compare = _indexes is null ? null : _indexes.Add;
        if (_walk.ReadSlice(_reindexed is null ? compare : _reindexed.Add) is { } damage)
        {
            await IfUnchangedAsync(() => NoteDamage(damage));
        }

        if (_walk.IsAtEnd && _isSealed && !_isDamaged && Segment.OffsetSum != _walk.OffsetSum)
        {
            await IfUnchangedAsync(CompareOffsets);
        }

        Segment.Scanned = _isDamaged ? null : new ScannedPrefix(_version, _walk.Next, _walk.Digest);
        int bytes = _walk.Position - start;
        IsDone = !IsUnchanged || (_walk.IsAtEnd && (_isDamaged || await FinishIndexesAsync()));
        return bytes;
    }

    private void NoteDamage(BatchLocation damage)
    {
        _log.Damage.NoteUnreadable(Segment, _version, damage);
        ReportDamage();
        _walk.SkipDamage(damage);
    }

    private void CompareOffsets()
    {
        // A segment of Apache Kafka, or one that was active at a restart, gets its sum from the first scan.
        Segment.OffsetSum ??= _walk.OffsetSum;
        if (_log.Damage.NoteIfMoved(Segment, _version, _walk.OffsetSum))
        {
            ReportDamage();
        }
    }

    // Reports the damage now and not in the next step, because a repair may remove its entry before then.
    private void ReportDamage()
    {
        _isDamaged = true;
        Array.ForEach(_log.Damage.Ranges, range => _found(FindingKind.Damaged, range.Describe(_log.Directory)));
    }

    /// <summary>Returns false if the batches must be read again, to index them.</summary>
    private async Task<bool> FinishIndexesAsync()
    {
        if (_reindexed is null && _indexes is { IsOffsetIndexIntact: false } or { IsTimeIndexIntact: false })
        {
            _reindexed = new SegmentIndexer(Storage, Segment, _log.Options.IndexIntervalBytes);
            _walk = new SegmentWalk(_log, Segment);
            return false;
        }

        if (_reindexed is not null || IsAbortedIndexDamaged())
        {
            await IfUnchangedAsync(WriteIndexes);
        }

        return true;
    }

    private void WriteIndexes()
    {
        if (_reindexed is not null)
        {
            // Both, because a truncation relies on their entries being made together.
            (byte[] offsets, byte[] times) = _reindexed.Finish();
            Replace(Segment.Offsets.File, offsets, _indexes!.IsOffsetIndexIntact);
            Replace(Segment.Times.File, times, _indexes.IsTimeIndexIntact);
            Segment.Restore(SegmentEnd.Read(Segment));
        }

        bool isFlushed = _target.Log.Flusher.IsIdle || _log.Recovery.Point > Segment.NextOffset;
        if (isFlushed && IsAbortedIndexDamaged())
        {
            _log.Segments.WriteAborted(Segment, new AbortedChanges(Segment.Aborted.Entries));
            ReportRebuilt(AbortedPath());
        }
    }

    private void Replace(IndexFile index, byte[] rebuilt, bool wasIntact)
    {
        index.Replace(rebuilt);
        if (!wasIntact)
        {
            ReportRebuilt(index.Path);
        }
    }

    private bool IsAbortedIndexDamaged() => !Segment.Aborted.IsChanged
        && Segment.Aborted.ToBytes() is { Length: > 0 } expected
        && !expected.AsSpan().SequenceEqual(UncachedFile.TryRead(Storage, AbortedPath(), expected.Length));

    private string AbortedPath() =>
        SegmentFiles.Path(_log.Directory, Segment.BaseOffset, SegmentFiles.TransactionIndex);

    private void ReportRebuilt(string path) =>
        _found(FindingKind.Rebuilt, $"{path} was corrupt or missing, and has been rebuilt.");

    private Task<bool> IfUnchangedAsync(Action action) => _target.RunAsync(() =>
    {
        using LogSegment? held = IsUnchanged && Segment.TryAcquire() ? Segment : null;
        if (held is not null)
        {
            action();
        }

        return held is not null;
    });
}
