using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log;

/// <summary>Removes records from the start of a log. On the owner's strand.</summary>
/// <remarks>
/// <para>Retention deletes whole segments, the oldest first: those below the log start offset, those older than
/// retention.ms, and those beyond retention.bytes. A segment that such a rule wants to delete is due.</para>
/// <para>A tiered log has local retention instead (local.retention.ms and local.retention.bytes). That deletes a due
/// segment only after its upload to the object store is recorded, and does not move the log start.</para>
/// <para>A deletion needs a flush first, and appends must not wait for it. So a broker's log has a
/// <see cref="Claim"/>, and its rules run twice. The first run only claims the due segments, which means that it marks
/// them for deletion. The second run follows the flush, and deletes those that are still due.</para>
/// </remarks>
internal sealed class LogRetention(LogState log, LogAppender appender, LogFlusher flusher)
{
    private const long MaxAheadMs = 86_400_000;

    private static readonly ConditionKind Blocked = new(
        "retention-blocked", "A record with a time in the future stops the retention of a log",
        "Check the clocks of its producer and of the brokers. 'kraftsharp topics delete-records' removes the record.")
    {
        PatienceMs = 0,
    };

    /// <summary>Moves the flush before a deletion to another thread. Null if the log's owner may wait for that
    /// flush.</summary>
    public RetentionClaim? Claim { get; set; }

    /// <summary>Null unless local retention takes the place of the topic's retention.</summary>
    private TopicTieringOptions? LocalRules =>
        log.Options.Tiering is { } tiering && (!tiering.IsCopyDisabled || log.HasRemoteRecords) ? tiering : null;

    /// <summary>The time for which records stay on the local disk; negative for no limit.</summary>
    private long LocalRetentionMs =>
        LocalRules?.LocalRetentionMs ?? (log.Options.IsDeleted ? log.Options.RetentionMs : -1);

    public bool AdvanceLogStartOffset(long offset)
    {
        log.ThrowIfOffline();
        if (offset <= log.StartOffset || offset > log.HighWatermark)
        {
            return false;
        }

        MoveStart(offset);
        if (log.OpenOptions.Space?.IsLow == true)
        {
            DeleteSegmentsBelowLogStart();
        }

        return true;
    }

    /// <summary>Moves the start of a log that is not tiered to its first local offset (KIP-950).</summary>
    public void ForgetRemoteRecords()
    {
        log.Tiered = null;
        if (log.HasRemoteRecords)
        {
            MoveStart(log.FirstLocalOffset);
        }
    }

    /// <summary>Loads the segments that have expired, and the first that has not. Any thread; it waits for the disk.
    /// </summary>
    public void ReadAges(long nowMs)
    {
        (LogSegment[] segments, long retentionMs) = (log.Segments.All, LocalRetentionMs);
        int index = Math.Max(0, SegmentList.FindFloor(segments, log.StartOffset));
        while (retentionMs >= 0 && index < segments.Length && nowMs - LocalNewestMs(segments, index) > retentionMs)
        {
            index++;
        }
    }

    public int ApplyRetention(long nowMs, RetentionReport? report) => Run(areAll: true, () =>
    {
        long first = log.Segments.All is [var oldest, ..] ? oldest.BaseOffset : 0;
        int count = Report(DeleteBelowLogStart(), "the log start offset ", log.StartOffset);
        LogOptions options = log.Options;
        if (LocalRules is { } tiering)
        {
            (int old, int due) = CountLocal(tiering, nowMs);
            int deleted = DeleteCopied(due);
            count += deleted <= old
                ? Report(deleted, "local.retention.ms=", tiering.LocalRetentionMs)
                : Report(deleted, "local.retention.bytes=", tiering.LocalRetentionBytes);
        }
        else if (options.IsDeleted)
        {
            int old = CountOlder(options.RetentionMs, nowMs, static (segments, index) => segments[index].NewestMs);
            count += Report(DeleteOldest(old), "retention.ms=", options.RetentionMs);
            int excess = CountExcess(options.RetentionBytes);
            count += Report(DeleteOldest(excess), "retention.bytes=", options.RetentionBytes);
            if (nowMs != TimeExtensions.NothingExpiresMs)
            {
                ReportFutureTime(nowMs);
            }
        }

        RollIfFirstRecordHasExpired(nowMs);
        return count;

        int Report(int segments, string rule, long value)
        {
            if (segments > 0)
            {
                long end = log.Segments.All[0].BaseOffset;
                report?.Invoke(first, end - 1, $"{rule}{value}");
                first = end;
            }

            return segments;
        }
    });

    public long LocalRetentionEnd(long nowMs)
    {
        int due = log.Options.Tiering is { } tiering ? CountLocal(tiering, nowMs).Due : 0;
        return due < log.Segments.All.Length ? log.Segments.All[due].BaseOffset : log.EndOffset;
    }

    public int DeleteSegmentsBelowLogStart() => Run(areAll: false, DeleteBelowLogStart);

    /// <param name="areAll">True if these are all rules of retention, and not only that of the log start.</param>
    /// <param name="rules">Deletes segments, and returns their number.</param>
    private int Run(bool areAll, Func<int> rules)
    {
        if (Claim is { } claim)
        {
            return claim.Run(rules, areAll);
        }

        log.Swap?.Finish();
        return log.Guard(rules);
    }

    /// <summary>A segment expires with its newest record. If a topic keeps records for an hour and gets one each
    /// minute, its active segment would keep them all for the week of segment.ms.</summary>
    private void RollIfFirstRecordHasExpired(long nowMs)
    {
        if (!log.Options.HasFixedSegmentMs && LocalRetentionMs >= 0 && log.Segments.All is [.., var active]
            && KnowsAge(active) && nowMs - active.FilledSinceMs > LocalRetentionMs && active.SizeBytes > 0)
        {
            appender.RollTo(log.EndOffset);
        }
    }

    private int DeleteBelowLogStart()
    {
        int count = 0;
        while (count + 1 < log.Segments.All.Length && log.Segments.All[count + 1].BaseOffset <= log.StartOffset)
        {
            count++;
        }

        // If all records are below the log start, the active segment goes too. Kafka keeps it until a write rolls it,
        // but a full disk accepts no write.
        bool isEmptied = log.OpenOptions.IsReplica && log.StartOffset >= log.EndOffset
            && log.Segments.All is [.., { SizeBytes: > 0 }];
        return DeleteOldest(isEmptied ? log.Segments.All.Length : count);
    }

    /// <summary>Reports an oldest segment with a timestamp that is a day or more in the future. Retention by time
    /// cannot delete that segment, and so cannot delete any later one.</summary>
    private void ReportFutureTime(long nowMs)
    {
        string name = $"{log.OpenOptions.TopicPartition}";
        if (log.Options.RetentionMs < 0 || log.Segments.All is not [var oldest, var next, ..]
            || !KnowsAge(oldest) || oldest.MaxTimestampMs - nowMs < MaxAheadMs)
        {
            log.OpenOptions.Conditions?.Clear(Blocked, name);
            return;
        }

        log.OpenOptions.Conditions?.Raise(Blocked, name, new(
            $"{name}: a record below offset {next.BaseOffset} has a time that is "
            + $"{(oldest.MaxTimestampMs - nowMs) / MaxAheadMs} day(s) ahead")
        {
            IsGone = () => log.IsClosed || log.StartOffset >= next.BaseOffset || !log.Options.IsDeleted,
        });
    }

    /// <summary>Deletes those of the due segments whose upload to the object store is recorded.</summary>
    /// <param name="due">The number of oldest segments that local retention wants to delete.</param>
    private int DeleteCopied(int due)
    {
        LogSegment[] segments = log.Segments.All;
        int count = 0;
        while (count < due && count + 1 < segments.Length && segments[count + 1].BaseOffset <= log.Tiered?.CopiedEnd)
        {
            count++;
        }

        if (count + 1 == segments.Length && due == segments.Length)
        {
            appender.RollTo(log.EndOffset); // The active segment is due, but only a closed one is uploaded.
        }

        if (count > 0 && log.Recovery.Point < segments[count].BaseOffset)
        {
            // Without these segments, recovery needs their epochs and their producers' snapshot from the disk.
            flusher.Start();
            count = Math.Max(0, SegmentList.FindFloor(segments.AsSpan(0, count + 1), log.Recovery.Point));
        }

        while (count > 0 && log.Snapshots.IsUnwritten(segments[count].BaseOffset))
        {
            count--;
        }

        count = count > 0 ? Claim?.Admit(count) ?? count : 0;
        if (count == 0)
        {
            return 0;
        }

        TieredLog.SnapshotAt(log, flusher, segments[count].BaseOffset);
        if (log.Snapshots.IsUnwritten(segments[count].BaseOffset))
        {
            return 0; // The producer snapshot was lost, and the rebuilt one is not on the disk yet.
        }

        log.FirstLocalOffset = segments[count].BaseOffset;
        DropFiles(count);
        return count;
    }

    /// <summary>Counts the oldest segments that local retention wants to delete. Old counts those that exceed
    /// local.retention.ms, and Due those that exceed either limit.</summary>
    private (int Old, int Due) CountLocal(TopicTieringOptions tiering, long nowMs)
    {
        int old = CountOlder(tiering.LocalRetentionMs, nowMs, LocalNewestMs);
        return (old, Math.Max(old, CountExcess(tiering.LocalRetentionBytes)));
    }

    /// <summary>False if the segment has not been loaded since the start, and appends would have to wait for that.
    /// <see cref="ReadAges"/> loads it on another thread.</summary>
    private bool KnowsAge(LogSegment segment) => Claim is null || !segment.IsDeferred;

    private int CountOlder(long retentionMs, long nowMs, Func<LogSegment[], int, long> newestMs)
    {
        int count = 0;
        while (retentionMs >= 0 && count < log.Segments.All.Length && IsBelowHighWatermark(count)
            && KnowsAge(log.Segments.All[count]) && nowMs - newestMs(log.Segments.All, count) > retentionMs)
        {
            count++;
        }

        return count;
    }

    private int CountExcess(long retentionBytes)
    {
        long excess = log.Segments.SizeBytes - retentionBytes;
        int count = 0;
        while (retentionBytes >= 0 && count < log.Segments.All.Length && IsBelowHighWatermark(count)
            && excess >= log.Segments.All[count].SizeBytes)
        {
            excess -= log.Segments.All[count].SizeBytes;
            count++;
        }

        return count;
    }

    /// <summary>Replaces a time in the future by that of the roll, so that one record cannot fill the disk.</summary>
    private long LocalNewestMs(LogSegment[] segments, int index)
    {
        long newestMs = segments[index].NewestMs;
        return newestMs > log.NowMs() ? segments[Math.Min(index + 1, segments.Length - 1)].CreatedMs : newestMs;
    }

    /// <summary>True if a segment is fully committed and is not an empty active segment.</summary>
    private bool IsBelowHighWatermark(int index) => index + 1 < log.Segments.All.Length
        ? log.Segments.All[index + 1].BaseOffset <= log.HighWatermark
        : log.Segments.All[index].SizeBytes > 0 && log.EndOffset <= log.HighWatermark;

    private int DeleteOldest(int count)
    {
        if (count == 0)
        {
            return 0;
        }

        if (count == log.Segments.All.Length)
        {
            appender.RollTo(log.EndOffset);
        }

        count = Claim?.Admit(count) ?? count;
        if (count > 0)
        {
            MoveStart(Math.Max(log.StartOffset, log.Segments.All[count].BaseOffset));
            DropFiles(count);
        }

        return count;
    }

    private void MoveStart(long offset)
    {
        log.StartOffset = offset;
        if (log.Options.IsTiered)
        {
            log.Epochs.HideBefore(offset);
        }
        else
        {
            log.Epochs.TruncateFromStart(offset);
        }

        log.PublishFirstUnstableOffset();
    }

    private void DropFiles(int count)
    {
        if (Claim is null)
        {
            log.Segments.Drop(log.Segments.All[..count], log.DeleteDelayMs);
        }
        else
        {
            log.Segments.DropLeaving(count, log.DeleteDelayMs);
        }

        log.Snapshots.DeleteBefore(log.Segments.All[0].BaseOffset);
    }
}
