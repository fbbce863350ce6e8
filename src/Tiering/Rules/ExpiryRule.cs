using KRaftSharp.Log;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Tiering.Rules;

/// <summary>Decides where a tiered log starts, and which remote segments its leader deletes (KIP-405).</summary>
internal static class ExpiryRule
{
    /// <summary>Returns the log start after retention. It passes remote segments from the oldest on, up to the first
    /// that stays.</summary>
    public static long StartAfterRetention(TieredLogView log, long nowMs)
    {
        (LogOptions options, long start) = (log.Options, log.StartOffset);
        if (!options.IsDeleted)
        {
            return start; // an empty cleanup.policy keeps everything
        }

        long tieredEnd = log.TieredEnd;
        long restBytes = options.RetentionBytes < 0 ? 0 : log.SizeBytes;
        foreach (RemoteRange range in log.History.From(start))
        {
            restBytes -= range.SizeBytes;
            bool isTooOld = options.RetentionMs >= 0 && nowMs - NewestMs(range.Segment) > options.RetentionMs;
            bool isTooLarge = options.RetentionBytes >= 0 && restBytes >= options.RetentionBytes;
            if (range.StartOffset >= tieredEnd || (!isTooOld && !isTooLarge))
            {
                break;
            }

            start = range.EndOffset + 1;
        }

        return start;
    }

    /// <summary>Returns the first offset that is on the disk or in a finished segment, even one that an unclean
    /// election has replaced.</summary>
    /// <remarks>That offset is above the log start if a former leader has expired segments, and this replica has not
    /// learned the new log start.</remarks>
    public static long FirstStoredOffset(TieredLogView log)
    {
        RemoteSegment? first = log.Segments.All.FirstOrDefault(
            segment => segment.State == RemoteSegmentState.CopyFinished && segment.EndOffset >= log.StartOffset);
        return Math.Clamp(first?.StartOffset ?? long.MaxValue, log.StartOffset, log.LocalStartOffset);
    }

    /// <summary>Returns the segments that no replica can need again, from the oldest on.</summary>
    public static IEnumerable<RemoteSegment> Unneeded(TieredLogView log)
    {
        // A segment from before the log's first epoch looks obsolete. That is a proof only if the log knows the epoch
        // at its start. A log that began empty after a lost disk, or that has lost its epoch file, does not.
        bool knowsFirstEpoch = log.StartOffset > 0 && log.Epochs is [var first, ..]
            && first.StartOffset <= log.StartOffset;
        RemoteHistory history = log.History;
        return log.Segments.All.Where(segment => segment.State == RemoteSegmentState.DeleteStarted
            || (history.IsObsolete(segment, log.StartOffset)
                && (segment.EndOffset < log.StartOffset || knowsFirstEpoch))
            || (segment.State == RemoteSegmentState.CopyStarted && IsReplaced(segment, log)));
    }

    /// <summary>Tests that finished copies hold all records of this log that an unfinished copy has.</summary>
    /// <remarks>Until then the unfinished copy must stay. A former leader can still finish it, and a follower then
    /// drops its local segment.</remarks>
    private static bool IsReplaced(RemoteSegment segment, TieredLogView log) =>
        segment.Epochs is [.., var last] && log.Epochs is [.., var latest] && last.Epoch <= latest.Epoch
        && log.History.CopiedEnd(Math.Max(segment.StartOffset, log.StartOffset))
            > (log.History.RangeOf(segment)?.EndOffset ?? -1);

    private static long NewestMs(RemoteSegment segment) =>
        segment.MaxTimestampMs >= 0 ? segment.MaxTimestampMs : segment.EventTimestampMs;
}
