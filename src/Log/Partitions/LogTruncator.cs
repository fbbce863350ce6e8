using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log;

/// <summary>Removes records from the end of a log. On the owner's strand.</summary>
internal sealed class LogTruncator(LogState log, LogFlusher flusher)
{
    public bool TruncateTo(long offset, OwnCut? own = null) => log.Guard(() =>
    {
        if (offset >= log.EndOffset)
        {
            // Still remove an epoch without batches, because the new leader does not know it.
            log.Epochs.TruncateFromEnd(offset);
            return false;
        }

        FinishSwap();
        if (offset < log.Segments.All[0].BaseOffset)
        {
            // A tiered log must not raise its start: as leader it would delete the store's records below it.
            TruncateFully(Math.Min(offset, log.StartOffset), null, own);
            return true;
        }

        // A log that ended inside damage would never copy the first part of it again.
        if (log.Damage.Find(DamageKind.Hole, offset, offset + 1) is { } hole)
        {
            offset = CutEarlier(hole.Segment, hole.FirstOffset, offset);
        }

        int last = SegmentList.FindFloor(log.Segments.All, offset);
        LogSegment segment = log.Segments.All[last];
        long end = offset;
        int position = segment.SizeBytes;
        SegmentTail? tail = null;
        if (log.OpenOptions.Cutting is not null
            && SegmentReader.Find(segment, offset, position) is { IsDamaged: true } damaged)
        {
            (position, end) = (damaged.Position, CutEarlier(segment.BaseOffset, damaged.Offset, offset));
            tail = new SegmentTail(segment.File, position, segment.SizeBytes, end);
        }
        else if (SegmentReader.TryFindBatch(segment, offset, segment.SizeBytes, out int found, out _))
        {
            position = found;
            using var scanner = new BatchScanner(segment.File, position, segment.SizeBytes);
            if (scanner.MoveNext())
            {
                end = Math.Min(offset, scanner.BaseOffset);
                end = end < log.UnconfirmedEnd ? WithoutGap(segment, position, end) : end;
                tail = new SegmentTail(segment.File, position, segment.SizeBytes, scanner.BaseOffset);
            }
        }

        // The offset can lie in a gap of this log, and inside a batch of the leader.
        end = own is null ? end : WithoutGap(segment, position, end);
        bool keeps = own?.Keeps ?? MayBeCommitted(end);
        if (keeps && last == 0 && position == 0 && !log.HasRemoteRecords)
        {
            TruncateFully(end, null, own); // keeps the files without a copy
            return true;
        }

        LogSegment[] later = log.Segments.All[(last + 1)..];
        LowerRecoveryPoint(end);
        if (keeps)
        {
            Keep(end, tail, later, own);
        }

        EndAt(end);
        log.Segments.Drop(later, own is null ? log.DeleteDelayMs : 0);
        segment.TruncateTo(position, end);
        // Without this flush, a power loss could mix truncated bytes with the new ones.
        segment.File.Flush();
        flusher.SyncNamesIfDirty();
        FinishTruncation(end);
        return true;
    });

    /// <summary>Removes the records from an offset on, or all of them, to fetch them again.</summary>
    public void GiveUp(long offset, OwnCut cut) => log.Guard(() =>
    {
        long committed = log.HighWatermark;
        log.RestoreFolder();
        if (offset > log.LocalStartOffset)
        {
            TruncateTo(Math.Min(offset, log.EndOffset - 1), cut);
        }
        else
        {
            TruncateFully(log.StartOffset, null, cut);
        }

        log.Damage.Forget(static range => range.Kind == DamageKind.Differs);
        if (log.EndOffset < committed)
        {
            DamagedRange missing = new(DamageKind.LostEnd, log.Segments.Active.BaseOffset, log.EndOffset, committed);
            log.Damage.NoteLoss(missing, isNews: false);
        }

        return 0;
    });

    public void TruncateFullyAndStartAt(long offset, long? highWatermark = null, OwnCut? own = null) => log.Guard(() =>
    {
        TruncateFully(offset, highWatermark, own);
        return 0;
    });

    public bool TryStartAfter(LogPrefix prefix) => log.Guard(() =>
    {
        if (!flusher.IsIdle || log.IsClosed)
        {
            return false; // the flush could replace the new epoch file by the old one
        }

        FinishSwap();

        // These files come first. Beside the old segments recovery ignores them, and the new one is wrong without them.
        long offset = prefix.EndOffset;
        log.Snapshots.Write(offset, prefix.ProducerSnapshot);
        log.Epochs.Replace(LeaderEpochCache.From([.. prefix.Epochs], prefix.LogStartOffset));
        EpochFiles.Write(log.OpenOptions.Storage, log.Directory, log.Epochs.TakeChanges()!, isTiered: true);

        (log.FirstLocalOffset, log.Tiered) = (offset, null);
        log.Segments.Reset(() => log.CreateSegment(offset), log.DeleteDelayMs);
        flusher.SyncNamesIfDirty();
        log.Snapshots.DeleteBefore(offset);
        log.Snapshots.DeleteBeyond(offset);
        log.Segments.IsDirectoryDirty = true;
        log.Producers.Load(ProducerSnapshotFile.TryParse(prefix.ProducerSnapshot)!, offset, log.NowMs());
        log.Recovery.Restart(offset);
        log.OnRecoveryPointLowered();
        log.EndOffset = offset;
        log.SetHighWatermark(offset);
        log.StartOffset = prefix.LogStartOffset;
        log.PublishFirstUnstableOffset();
        return true;
    });

    /// <summary>Replaces all files by an empty segment. The log's start and end offsets stay.</summary>
    public void RestartFilesAt(long offset, long? deleteDelayMs = null)
    {
        FinishSwap();
        LowerRecoveryPoint(offset);
        log.Segments.Reset(() => log.CreateSegment(offset), deleteDelayMs ?? log.DeleteDelayMs);
        (log.FirstLocalOffset, log.Tiered, log.Compaction) = (0, null, default);
        log.IsCutting = false;
        log.Damage.OnTruncated(0);
        log.Epochs.Clear();
        log.CleanedTo = Math.Min(log.CleanedTo, offset);
        log.Snapshots.DeleteAll();
        log.Producers.Reset(offset);
        log.NoteBeginning(offset);
        log.Recovery.Restart(offset);
        log.OnRecoveryPointLowered();
    }

    private void FinishSwap()
    {
        log.Swap?.Finish();
        log.ThrowIfOffline();
    }

    /// <summary>Moves a cut back to the start of damage. The offsets between are lost until they are copied.</summary>
    private long CutEarlier(long segment, long damagedOffset, long offset)
    {
        if (damagedOffset < offset)
        {
            log.Damage.NoteLoss(new DamagedRange(DamageKind.LostEnd, segment, damagedOffset, offset));
        }

        return Math.Min(damagedOffset, offset);
    }

    /// <summary>Moves a cut back to the end of the batch before it. After an unclean stop, the gap between them may
    /// come from a damaged offset, and only the leader can tell.</summary>
    private long WithoutGap(LogSegment segment, int position, long end)
    {
        long kept = segment.BaseOffset;
        using BatchScanner scanner = SegmentReader.OpenBefore(segment, end - 1, position, out _);
        while (scanner.MoveNext())
        {
            kept = scanner.LastOffset + 1;
        }

        return Math.Min(end, Math.Max(kept, log.StartOffset));
    }

    /// <summary>Lowers the recovery point. Call it before any bytes are removed, or a start after a crash would report
    /// them as flushed records that are lost.</summary>
    private void LowerRecoveryPoint(long end)
    {
        if (log.Recovery.Lower(end))
        {
            log.OnRecoveryPointLowered();
        }
    }

    private void TruncateFully(long offset, long? highWatermark, OwnCut? own)
    {
        FinishSwap();

        // A reset to a later offset follows the leader's log start: retention or a user has deleted these records.
        if (own?.Keeps ?? (offset < log.EndOffset && MayBeCommitted(log.StartOffset)))
        {
            LowerRecoveryPoint(offset);
            Keep(log.StartOffset, null, log.Segments.All, own);
        }

        EndAt(Math.Min(offset, log.EndOffset));
        log.RemovedTo = 0;
        RestartFilesAt(offset, own is null ? null : 0);
        log.EndOffset = offset;
        log.StartOffset = offset;
        log.HighWatermark = Math.Clamp(highWatermark ?? offset, offset, offset);
        log.PublishFirstUnstableOffset();
    }

    /// <summary>Tests if a record at or after an offset may be committed, and is not deleted.</summary>
    private bool MayBeCommitted(long offset) => log.OpenOptions.Cutting is not null
        && Math.Max(offset, log.LocalStartOffset) < Math.Max(log.HighWatermark, log.UnconfirmedEnd);

    private void Keep(long offset, SegmentTail? tail, LogSegment[] segments, OwnCut? own)
    {
        long committed = log.HighWatermark;
        bool isCommitted = own is null && Math.Max(offset, log.LocalStartOffset) < committed;
        string reason = own?.Reason ?? $"the leader lacks the records up to offset {log.EndOffset - 1}, and "
            + (isCommitted
                ? $"those below the high watermark {committed} were committed"
                : "this node cannot tell after an unclean stop whether they were committed");
        log.IsCutting = true;
        log.Segments.WriteManifest(segments);
        log.OpenOptions.Cutting!(new LogCut(log.OpenOptions.TopicPartition, log.TopicId, log.Directory, reason)
        {
            LogStartOffset = log.StartOffset,
            Tail = tail,
            Segments = segments,
            Committed = isCommitted && SegmentReader.DigestAt(log.Segments.All, committed - 1) is { } digest
                ? (committed, digest)
                : null,
        });
    }

    /// <summary>Publishes the new end offset before any bytes are removed.</summary>
    private void EndAt(long end)
    {
        log.EndOffset = end;
        log.OnRemoved?.Invoke();
        log.UnconfirmedEnd = Math.Min(log.UnconfirmedEnd, end);
        if (log.HighWatermark > end)
        {
            log.HighWatermark = end;
        }

        if (log.StartOffset > end)
        {
            log.StartOffset = end;
        }
    }

    private void FinishTruncation(long end)
    {
        log.IsCutting = false;
        log.Segments.UpdateSize();
        log.Damage.OnTruncated(end);
        log.Tiered = log.Tiered?.CopiedEnd <= end && log.Tiered.HighestOffset < end ? log.Tiered : null;
        log.Epochs.TruncateFromEnd(end);
        log.CleanedTo = Math.Min(log.CleanedTo, end);
        log.RemovedTo = Math.Min(log.RemovedTo, end);
        log.Compaction = (Math.Min(log.Compaction.End, end), Math.Min(log.Compaction.HighWatermark, end));
        log.OnRecoveryPointLowered(); // for the other checkpoints

        // The next flush must make this deletion durable, or a recovery could resume at a snapshot of the old records.
        log.Snapshots.DeleteBeyond(end);
        log.Segments.IsDirectoryDirty = true;
        if (log.Producers.WasUpdatedSince(end))
        {
            var ended = log.Producers.Unstable.Ended();
            log.Snapshots.LoadLatest(
                log.Producers, log.Segments.All[0].BaseOffset, log.RemovedTo, log.NowMs(),
                highWatermark: long.MaxValue);
            new ProducerReplay(log.Producers, log.Damage, log.HighWatermark).Apply(log.Segments.All);
            log.Producers.AdvanceEndOffset(end);
            log.Producers.Unstable.Restore(ended, end);
        }
        else
        {
            log.Producers.MoveEndBack(end);
        }

        log.Producers.Unstable.OnHighWatermark(log.HighWatermark);
        log.PublishFirstUnstableOffset();
    }
}
