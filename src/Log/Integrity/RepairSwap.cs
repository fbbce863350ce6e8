using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>Closes a log, puts rewritten segments in the place of the old ones, and opens it again.</summary>
/// <remarks>One rename replaces each segment, so a crash leaves the old or the new one. The files that were derived
/// from the old one are deleted first, and the load rebuilds them.</remarks>
internal sealed class RepairSwap(PartitionLog log, LogManager logs, List<SegmentRewrite> rewrites)
{
    private readonly IStorage _storage = log.State.OpenOptions.Storage;

    /// <summary>Returns the damage that is gone.</summary>
    public async Task<DamagedRange[]> RunAsync()
    {
        rewrites.FindAll(static rewrite => rewrite.Lost.Count > 0).ForEach(KeepOld);

        // With an empty last segment, damage that only the load finds cannot shorten the log of an in-sync replica.
        log.Roll();
        LogSegment[] segments = log.Segments;
        _storage.Open(PathOf(segments[^1], SegmentFiles.Log), StorageOpenMode.OpenOrCreate).Dispose();
        await log.CloseAsync();
        log.State.ThrowIfOffline();

        // After a crash, recovery must not take the gaps in the new segments for lost writes.
        await logs.CheckpointAsync();
        if (rewrites.Where(static one => one.HasCopied).Min(static one => (long?)one.Old.BaseOffset) is { } first)
        {
            ForgetDerivedState(segments, first);
        }

        log.State.Segments.Manifest?.Update(segments, [.. rewrites.Select(static one => one.Old)]);
        rewrites.ForEach(Replace);
        _storage.SyncDirectory(log.Directory);
        DamagedRange[] gone = log.State.Damage.OnRepaired(range => rewrites.Exists(one =>
            range.Segment == one.Old.BaseOffset || range.Overlaps(one.Old.BaseOffset, one.End)));
        logs.Replace(PartitionLog.Open(log.State.OpenOptions with
        {
            TopicId = log.TopicId,
            Options = log.Options,
            IsNew = false,
            HadCleanShutdown = true,
            RecoveryPoint = log.RecoveryPoint,
            LogStartOffset = log.LogStartOffset,
            HighWatermark = log.HighWatermark,
            UnconfirmedEnd = log.State.UnconfirmedEnd,
            CleanedTo = log.CleanedTo,
        }));
        return gone;
    }

    private void KeepOld(SegmentRewrite rewrite) => log.State.OpenOptions.Cutting?.Invoke(
        new LogCut(log.TopicPartition, log.TopicId, log.Directory, "an intact copy replaces their segment")
        {
            Tail = new SegmentTail(rewrite.Old.File, 0, rewrite.Old.File.Length, rewrite.Old.BaseOffset),
        });

    /// <summary>Deletes what an earlier load may have computed without the damaged batches.</summary>
    private void ForgetDerivedState(LogSegment[] segments, long first)
    {
        log.State.Snapshots.DeleteBeyond(first);
        _storage.SyncDirectory(log.Directory);
        foreach (LogSegment segment in segments.Where(segment => segment.BaseOffset >= first))
        {
            _storage.Delete(PathOf(segment, SegmentFiles.TransactionIndex));
        }

        if (!log.State.HasRemoteRecords && rewrites.Exists(static one => one.HasNewEpoch))
        {
            _storage.Delete(SegmentFiles.Path(log.Directory, SegmentFiles.LeaderEpochCheckpoint));
        }

        // The other replica may have compacted less.
        if (log.CleanedTo > first)
        {
            log.State.CleanedTo = first;
            logs.WriteCleanerCheckpoint(log);
        }
    }

    private void Replace(SegmentRewrite rewrite)
    {
        _storage.Delete(PathOf(rewrite.Old, SegmentFiles.OffsetIndex));
        _storage.Delete(PathOf(rewrite.Old, SegmentFiles.TimeIndex));
        _storage.SyncDirectory(log.Directory);
        _storage.Rename(rewrite.Path, PathOf(rewrite.Old, SegmentFiles.Log));
    }

    private string PathOf(LogSegment segment, string suffix) =>
        SegmentFiles.Path(log.Directory, segment.BaseOffset, suffix);
}
