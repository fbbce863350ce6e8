using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log.Cleaning;

/// <summary>The operations that compaction performs on a log.</summary>
internal static class CleanableLog
{
    /// <summary>Returns the clean and cleanable ranges of the log at the given time. Any thread.</summary>
    /// <remarks>Excludes the active segment and records that are above the last stable offset, unflushed, or younger
    /// than min.compaction.lag.ms. A superseding record must be as durable as the record that it replaces.</remarks>
    public static CleanableRange MeasureCleanable(this PartitionLog log, long nowMs)
    {
        LogOptions options = log.Options;
        LogSegment[] segments = log.Segments;
        if (segments.Length == 0)
        {
            return default;
        }

        (long cleanedTo, long start) = (log.CleanedTo, log.LogStartOffset);
        long firstDirty = cleanedTo < start || cleanedTo > log.LogEndOffset ? start : cleanedTo;
        LogSegment active = segments[^1];
        long limit = Math.Min(Math.Min(log.LastStableOffset, active.BaseOffset), log.RecoveryPoint);
        long newestMs = nowMs - Math.Max(options.MinCompactionLagMs, 0);
        long firstUncleanable = active.BaseOffset;
        long earliestMs = long.MaxValue;
        for (int i = segments.Length - 2; i >= 0; i--)
        {
            LogSegment segment = segments[i];
            long end = segments[i + 1].BaseOffset;
            bool isDirty = end > firstDirty;
            if (isDirty && segment.FirstTimestampMs is > 0 and { } firstMs)
            {
                // If a producer replays old records, their timestamps must not have the whole log rewritten after
                // each roll. Only the user's own max.compaction.lag.ms counts from them, as in Kafka.
                earliestMs = Math.Min(earliestMs, options.HasFixedCompaction ? firstMs : segment.FilledSinceMs);
            }

            if (end > limit || (isDirty && options.MinCompactionLagMs > 0 && segment.MaxTimestampMs > newestMs))
            {
                firstUncleanable = segment.BaseOffset;
            }
        }

        bool isQuiet = nowMs - LastWriteMs(log, segments) > options.SegmentMs;
        return new CleanableRange(
            firstDirty,
            firstUncleanable,
            BytesBetween(segments, long.MinValue, firstDirty),
            BytesBetween(segments, Math.Min(firstDirty, firstUncleanable), firstUncleanable),
            earliestMs < nowMs - options.CompactionDeadlineMs(isQuiet));
    }

    /// <summary>True if the active segment has had records for longer than its roll time. Any thread.</summary>
    public static bool IsRollOverdue(this PartitionLog log, long nowMs) =>
        log.Segments is [.., { SizeBytes: > 0 } active] && nowMs - active.FilledSinceMs > log.Options.RollMs;

    /// <summary>Makes the records of the active segment cleanable. On the owner's strand.</summary>
    public static Task RollAndFlushAsync(this PartitionLog log)
    {
        log.Roll();
        return log.FlushAsync().AsTask();
    }

    /// <inheritdoc cref="Space.DirectorySpace.HasRoomToTidy"/>
    public static bool HasRoom(this PartitionLog log, long bytes, long? totalBytes = null) =>
        log.State.OpenOptions.Space?.HasRoomToTidy(bytes, totalBytes) != false;

    /// <summary>Records the end of a cleaning. On the owner's strand.</summary>
    /// <returns>The write of the manifest, which must precede the cleaner's checkpoint.</returns>
    public static Task MarkCleaned(this PartitionLog log, long offset)
    {
        log.State.CleanedTo = Math.Min(offset, log.LogEndOffset);
        return log.Flusher.Enqueue(() => log.State.Segments.WriteManifest());
    }

    /// <summary>Returns the last record of each producer. On the owner's strand.</summary>
    public static IReadOnlyDictionary<long, LastRecord> LastRecordsOfProducers(this PartitionLog log) =>
        log.State.Producers.Entries.ToDictionary(
            static entry => entry.ProducerId,
            static entry => new LastRecord(entry.LastBatch?.LastOffset ?? LastRecord.OnlyMarkers, entry.Epoch));

    /// <summary>Creates a segment under temporary names.</summary>
    public static CleanedSegment NewCleanedSegment(
        this PartitionLog log, long baseOffset, long createdMs, int bufferBytes) => new(
        log.State.OpenOptions.Storage, log.Directory, baseOffset, log.Options.IndexIntervalBytes, createdMs,
        bufferBytes);

    // Before this process's first append, only the timestamps tell. None of those records is younger than the start.
    private static long LastWriteMs(PartitionLog log, LogSegment[] segments) =>
        log.State.LastAppendMs == 0 && Array.FindLast(segments, static one => one.SizeBytes > 0) is { } last
            ? Math.Min(last.NewestMs, last.CreatedMs)
            : log.State.LastAppendMs;

    private static long BytesBetween(LogSegment[] segments, long from, long to)
    {
        long bytes = 0;
        for (int i = 0; i < segments.Length && segments[i].BaseOffset < to; i++)
        {
            if (i + 1 == segments.Length || segments[i + 1].BaseOffset > from)
            {
                bytes += segments[i].SizeBytes;
            }
        }

        return bytes;
    }
}
