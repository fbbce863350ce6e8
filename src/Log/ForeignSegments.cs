using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log;

/// <summary>Moves the segment files that are no part of a log from its folder to a stray log.</summary>
internal static class ForeignSegments
{
    /// <summary>Does so with all that an open log does not have. On the owner's strand.</summary>
    /// <returns>Their number.</returns>
    public static int SetAside(LogState log)
    {
        LogOpenOptions options = log.OpenOptions with { TopicId = log.TopicId };
        if (!options.IsReplica || log.IsClosed || log.IsOffline || !options.Storage.DirectoryExists(log.Directory))
        {
            return 0;
        }

        // An operator may put back the file of a known hole.
        List<LogSegment> foreign =
        [
            .. SegmentFiles.BaseOffsets(options.Storage, log.Directory)
                .Except(log.Segments.All.Select(static segment => segment.BaseOffset))
                .Except(log.Damage.Ranges.Select(static range => range.Segment))
                .Select(offset => LogSegment.Open(options.Storage, log.Directory, offset, log.NowMs(), 0)),
        ];
        SetAside(options, foreign);
        return foreign.Count;
    }

    /// <summary>Closes these segments too.</summary>
    public static void SetAside(LogOpenOptions options, List<LogSegment> foreign)
    {
        try
        {
            string reason = $"they contradict {SegmentManifest.FileName}";
            options.Cutting?.Invoke(new LogCut(options.TopicPartition, options.TopicId, options.Directory, reason)
            {
                Segments = foreign,
                IsOfLog = false,
            });
        }
        finally
        {
            foreign.ForEach(static segment => segment.Dispose());
        }

        foreign.ForEach(segment => Array.ForEach(
            SegmentFiles.PathsOf(options.Directory, segment.BaseOffset), options.Storage.Delete));
    }
}
