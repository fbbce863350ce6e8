using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>Checks the segments that a log has now, in small steps, while the log is in use.</summary>
/// <remarks>This is the scrubbing of one log. Records that no consumer reads can become corrupt unnoticed, until the
/// other replicas are gone too. So each step reads a slice of a segment and checks it
/// (<see cref="SegmentVerification"/>), and the caller sets the pace. A segment that is deleted or compacted meanwhile
/// is skipped, because the cleaner checks what it reads. See docs/internals/log.md.</remarks>
/// <param name="fromOffset">The <see cref="Offset"/> of an earlier check to continue, or 0.</param>
/// <param name="report">Receives each finding once, including the damage that was already known.</param>
public sealed class LogVerification(CleanerTarget target, long fromOffset, Action<Finding> report)
{
    private readonly long _endOffset = target.Log.LogEndOffset;
    private readonly HashSet<string> _reported = [];
    private SegmentVerification? _segment;
    private bool _hasListedFolder;

    public PartitionLog Log => target.Log;

    /// <summary>True to leave out the segments that a comparison has checked since the last scan.</summary>
    public bool IsScrubbing { get; init; }

    /// <summary>The offset below which all segments that start there have been checked.</summary>
    public long Offset { get; private set; } = fromOffset;

    /// <summary>True when all segments have been checked. It stays false if the log is closed or fails first.</summary>
    public bool IsDone { get; private set; }

    public bool HasFoundDamage { get; private set; }

    /// <summary>Checks the next slice, and returns its size. Blocks on the disk, and may complete on the owner's
    /// strand.</summary>
    public async Task<int> StepAsync()
    {
        foreach (DamagedRange range in Log.Damage)
        {
            Report(FindingKind.Damaged, range.Describe(Log.Directory));
        }

        if (!_hasListedFolder)
        {
            _hasListedFolder = true;
            await SetForeignAsideAsync();
        }

        while (IsScrubbing && _segment is null && NextSegment() is { IsScannedAhead: true } scanned)
        {
            scanned.IsScannedAhead = false;
            bool isCovered = scanned == Log.Segments.LastOrDefault()
                || scanned.Scanned?.End.Position == scanned.SizeBytes;
            Offset = isCovered ? scanned.BaseOffset + 1 : Offset;
        }

        _segment ??= NextSegment() is { } next ? new SegmentVerification(target, next, Report) : null;
        int bytes = _segment is null ? 0 : await StepAsync(_segment);
        IsDone = _segment is null && NextSegment() is null && !Log.IsClosed && !Log.IsOffline;
        return bytes;
    }

    private async Task<int> StepAsync(SegmentVerification check)
    {
        int bytes = 0;
        try
        {
            bytes = await check.StepAsync();
            if (!check.IsDone)
            {
                return bytes;
            }
        }
        catch (StorageException error)
        {
            // Windows refuses to open a file that is being deleted.
            if (await target.RunAsync(() => !Log.IsClosed && Log.Segments.Contains(check.Segment)))
            {
                Report(FindingKind.Unverified, error.Message);
            }
        }

        (Offset, _segment) = (check.Segment.BaseOffset + (check.WasTruncated ? 0 : 1), null);
        return bytes;
    }

    // The folder is listed here first, so that the usual log costs its strand nothing.
    private async Task SetForeignAsideAsync()
    {
        try
        {
            if (ForeignSegments.Find(Log.State).Count > 0)
            {
                await target.RunAsync(() =>
                {
                    ForeignSegments.SetAside(Log.State);
                    return true;
                });
            }
        }
        catch (StorageException error) when (!Log.IsClosed)
        {
            Report(FindingKind.Unverified, error.Message);
        }
        catch (StorageException)
        {
            // The log has just been deleted or moved.
        }
    }

    private LogSegment? NextSegment()
    {
        LogSegment[] segments = Log.Segments;
        int next = SegmentList.FindFloor(segments, Offset - 1) + 1;
        return next < segments.Length && segments[next].BaseOffset <= _endOffset ? segments[next] : null;
    }

    private void Report(FindingKind kind, string description)
    {
        HasFoundDamage |= kind == FindingKind.Damaged;
        if (_reported.Add(description))
        {
            report(new Finding(Log.TopicPartition, kind, description));
        }
    }
}
