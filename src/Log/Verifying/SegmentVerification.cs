using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Verifying;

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
    private LogSegment? _reindexed;
    private bool _isDamaged;

    public SegmentVerification(CleanerTarget target, LogSegment segment, Action<FindingKind, string> found)
    {
        (_target, _log, Segment, _found) = (target, target.Log.State, segment, found);

        // In this order, a truncation or a roll between the lines cannot pair a size with the wrong indexes.
        _version = segment.Version;
        _isSealed = _log.Segments.All is [.., var active] && active != segment;
        _walk = new SegmentWalk(_log, segment);
    }

    public LogSegment Segment { get; }

    public bool IsDone { get; private set; }

    /// <summary>True if the check must start again.</summary>
    public bool WasTruncated => int.IsOddInteger(_version) || _version != Segment.Version;

    private IStorage Storage => _log.OpenOptions.Storage;

    private bool IsUnchanged =>
        !WasTruncated && !_log.IsClosed && !_log.IsOffline && _log.Segments.All.Contains(Segment);

    /// <summary>Checks the next slice, and returns its size. May complete on the owner's strand.</summary>
    /// <exception cref="StorageException">A file cannot be opened or written.</exception>
    public async Task<int> StepAsync()
    {
        int start = _walk.Position;
        _indexes ??= _isSealed ? new IndexComparison(Storage, Segment) : null;
        SegmentWalk.BatchVisitor? compare = _indexes is null ? null : _indexes.Add;
        if (_walk.ReadSlice(_reindexed is null ? compare : Reindex) is { } damage)
        {
            await IfUnchangedAsync(() => NoteDamage(damage));
        }

        int bytes = _walk.Position - start;
        IsDone = !IsUnchanged || (_walk.IsAtEnd && (_isDamaged || await FinishIndexesAsync()));
        return bytes;
    }

    private void Reindex(in BatchInfo batch, int position) =>
        _reindexed!.IndexBatch(batch, position, _log.Options.IndexIntervalBytes);

    private void NoteDamage(BatchLocation damage)
    {
        _isDamaged = true;
        _log.Damage.NoteUnreadable(Segment, _version, damage);

        // A repair may remove the note before the next step.
        Array.ForEach(_log.Damage.Ranges, range => _found(FindingKind.Damaged, range.Describe(_log.Directory)));
        _walk.SkipDamage(damage);
    }

    /// <summary>Returns false if the batches must be read again, to index them.</summary>
    private async Task<bool> FinishIndexesAsync()
    {
        if (_reindexed is null && _indexes is { IsOffsetIndexIntact: false } or { IsTimeIndexIntact: false })
        {
            // This segment only collects entries in memory. It owns no file.
            _reindexed = new LogSegment(Storage, _log.Directory, Segment.BaseOffset, Segment.File, Segment.CreatedMs);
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
            _reindexed.AddFinalTimeEntry();
            Replace(Segment.Offsets.File, _reindexed.Offsets.File, _indexes!.IsOffsetIndexIntact);
            Replace(Segment.Times.File, _reindexed.Times.File, _indexes.IsTimeIndexIntact);
        }

        bool isFlushed = _target.Log.PendingFlush.IsCompleted || _log.Recovery.Point > Segment.NextOffset;
        if (isFlushed && IsAbortedIndexDamaged())
        {
            _log.Segments.WriteAborted(Segment, Segment.Aborted.ToBytes());
            ReportRebuilt(AbortedPath());
        }
    }

    private void Replace(IndexFile index, IndexFile rebuilt, bool wasIntact)
    {
        index.Replace(rebuilt.Entries(rebuilt.Count).ToArray());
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
        _found(FindingKind.Rebuilt, $"{path} was damaged or missing, and has been rebuilt.");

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
