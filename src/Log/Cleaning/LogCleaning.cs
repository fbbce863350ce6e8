using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Cleaning;

/// <summary>One cleaning of one log. Builds the offset map of the dirty range, then rewrites the segments up to its
/// end, group by group, without superseded records.</summary>
/// <remarks>Runs in slices outside any strand. Only changes to the log run on its owner's strand. Holds references to
/// the segments that it reads, and aborts if they are truncated or deleted.</remarks>
internal sealed class LogCleaning(
    CleanerTarget target, KeyOffsetMap map, SlicePacer pacer, TimeProvider time, CleanerBuffers buffers)
{
    private readonly PartitionLog _log = target.Log;
    private CleaningPlan? _planOrNone;
    private IReadOnlyDictionary<long, LastRecord> _producers = new Dictionary<long, LastRecord>();
    private RecordVerdicts _verdicts = new(0, 0);

    /// <summary>The upper bound of the cleaning, or 0 before it is planned.</summary>
    public long FirstUncleanableOffset => _planOrNone?.Range.FirstUncleanableOffset ?? 0;

    private CleaningPlan Plan => _planOrNone ?? throw new InvalidOperationException("No cleaning plan yet");

    public CleaningStats Stats { get; } = new(target.Log.TopicPartition);

    /// <summary>The size of the smallest segment for which the disk had no room, or null.</summary>
    public long? MissingBytes { get; private set; }

    /// <summary>Returns true if the cleaning completed. After an abort, only finished groups have changed.</summary>
    /// <exception cref="UncleanableLogException">The log has bad records.</exception>
    /// <exception cref="Storage.StorageException">The disk failed.</exception>
    public async Task<bool> RunAsync()
    {
        long startedMs = time.MonotonicMs();
        bool hasHeld = _log.State.HeldRemovals is not null
            || target.RemovalsAt(time.ExpiryClockMs()).Covers(_log.State.NextExpiry);
        _log.State.HeldRemovals = null;
        _log.State.NextExpiry = null;
        (Task flush, CleaningStart start) = await target.RunAsync(Flush);
        await flush;
        if (await target.RunAsync(() => CleaningPlan.Make(_log, start, time.ExpiryClockMs())) is not { } plan)
        {
            return false;
        }

        _planOrNone = plan;
        try
        {
            await pacer.NextSliceAsync(0);
            bool isDone = await BuildMapAsync(hasHeld) && await CleanAsync()
                && await await target.RunAsync(MarkCleanedAsync);
            await pacer.NextSliceAsync(0);
            Stats.DurationMs = time.MonotonicMs() - startedMs;
            return isDone;
        }
        catch (UncleanableLogException) when (IsAborted)
        {
            // A segment was truncated during the read.
            return false;
        }
        finally
        {
            plan.Dispose();
        }
    }

    private bool IsAborted => pacer.IsStopped || _log.IsClosed || _log.IsOffline || _log.State.IsMoving
        || _log.Truncations != Plan.Truncations;

    /// <summary>Makes both the records to clean and those that supersede them durable. Also ensures that no flush of a
    /// segment is in progress when its files are replaced.</summary>
    private (Task Flush, CleaningStart Start) Flush() => _log.IsClosed
        ? (Task.CompletedTask, CleaningStart.None)
        : (_log.FlushAsync().AsTask(), new CleaningStart(_log.Truncations, _log.LastRecordsOfProducers()));

    private async Task<bool> MarkCleanedAsync()
    {
        if (IsAborted)
        {
            return false;
        }

        await _log.MarkCleaned(Stats.EndOffset);
        return true;
    }

    /// <summary>Notes the offset below which tombstones or markers are removed. Call it before the swap, which stores
    /// that offset in the manifest. Returns false if the cleaning is aborted, or a follower that still needs them has
    /// begun to copy.</summary>
    private bool TryNoteRemoval(long removedTo)
    {
        if (IsAborted || target.Replicas?.CopiedTo < removedTo)
        {
            return false;
        }

        _log.RemovedTo = Math.Max(_log.RemovedTo, removedTo);
        return true;
    }

    /// <summary>Repeats a step in slices until it returns false. Returns false if the cleaning is aborted.</summary>
    /// <param name="countBytes">Returns the bytes that the steps have read and written so far.</param>
    private async Task<bool> RunStepsAsync(Func<bool> step, Func<long> countBytes)
    {
        for (bool hasMore = true; hasMore;)
        {
            if (IsAborted)
            {
                return false;
            }

            long before = countBytes();
            for (int i = 0; hasMore && i < buffers.StepsPerSlice; i++)
            {
                hasMore = step();
            }

            await pacer.NextSliceAsync(countBytes() - before);
        }

        return true;
    }

    /// <param name="hasHeld">True if an earlier round has kept tombstones or markers that this round may remove. It
    /// then runs even if the log has no dirty part.</param>
    private async Task<bool> BuildMapAsync(bool hasHeld)
    {
        map.Reset(buffers.MapBytes, buffers.LoadFactor);
        using var builder = new MapBuilder(map, Plan, buffers.IoBytes);
        if (!await RunStepsAsync(builder.Step, () => builder.BytesRead))
        {
            return false;
        }

        if (hasHeld && map.LatestOffset < 0)
        {
            map.AdvanceTo(Plan.Range.FirstDirtyOffset - 1);
        }

        _producers = builder.LastRecords();
        _verdicts = builder.Verdicts;
        Stats.EndOffset = map.LatestOffset + 1;
        return map.LatestOffset >= 0;
    }

    private async Task<bool> CleanAsync()
    {
        long nowMs = time.ExpiryClockMs();
        var round = new CleaningRound(
            map, new CleanedTransactions(), Stats.EndOffset, _producers, nowMs, Plan.Options.DeleteRetentionMs,
            Plan.Range.FirstDirtyOffset, target.RemovalsAt(nowMs))
        {
            Verdicts = _verdicts,
        };
        List<LogSegment> segments = [.. Plan.Segments.TakeWhile(segment => segment.BaseOffset < round.EndOffset)];
        using var filter = new BatchFilter(round);
        foreach (LogSegment[] group in SegmentGroups.Of(
            segments, Plan.Range.FirstUncleanableOffset, Plan.Options.RollBytes, Plan.Options.SegmentIndexBytes))
        {
            // If the disk has no room for the merged segment, clean the segments one by one. Merging frees no space,
            // and each of them may still fit.
            bool merges = _log.HasRoom(group.Sum(static segment => (long)segment.SizeBytes));
            foreach (LogSegment[] part in merges ? [group] : group.Chunk(1))
            {
                if (!await CleanAsync(part, round, filter))
                {
                    return false;
                }

                Plan.Release(part.Length);
            }
        }

        _log.State.HeldRemovals = filter.Held;
        _log.State.NextExpiry = filter.NextExpiry;

        // A skipped segment still has obsolete records, so the next round must collect the same keys.
        return MissingBytes is null;
    }

    /// <summary>Returns false if the round is aborted.</summary>
    private async Task<bool> CleanAsync(LogSegment[] group, CleaningRound round, BatchFilter filter)
    {
        using var writer = new GroupWriter(Plan, group, round, filter, buffers.IoBytes);
        if (!await RunStepsAsync(writer.Step, () => writer.BytesRead + writer.BytesWritten))
        {
            return false;
        }

        Stats.BytesRead += writer.BytesRead;
        Stats.BytesKept += writer.SizeBytes;
        if (writer.MissingBytes is { } missing)
        {
            MissingBytes = Math.Min(missing, MissingBytes ?? missing);
            filter.KeepTombstones();
        }

        if (!writer.IsChanged || writer.MissingBytes is not null)
        {
            return true;
        }

        if (filter.RemovedTo > _log.RemovedTo && !await target.RunAsync(() => TryNoteRemoval(filter.RemovedTo)))
        {
            return false;
        }

        await pacer.NextSliceAsync(0);
        await writer.FinishAsync();
        bool isReplaced = await writer.ReplaceAsync(target);
        await pacer.NextSliceAsync(0);
        return isReplaced;
    }
}
