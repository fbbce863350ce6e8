namespace KRaftSharp.Quorum.Controller.State;

/// <summary>Finds the log that holds all acknowledged records that any of the given logs holds.</summary>
/// <remarks>KIP-966 takes the latest epoch, then the longest log. That alone can be wrong: a leader commits records of
/// earlier epochs without writing one of its own, so the log with the latest epoch can be one that lost. Of logs with
/// the same end, one with a lower start has missed a deletion. Damage decides only between equals: a repair fills a
/// hole from a shorter log, but nothing would bring back the end of a longer one.</remarks>
internal static class LogRanking
{
    /// <param name="logs">The logs in the order of the assignment, which decides between equals.</param>
    /// <param name="members">Replicas that were in sync when the high watermark last moved. They may have lost
    /// records since, but hold none in the place of a committed one.</param>
    public static ReplicaLog? Best(IReadOnlyList<ReplicaLog> logs, IReadOnlyList<int> members) => logs
        .Where(log => !logs.Any(older => older.LastEpoch < log.LastEpoch && Refutes(older, log, members)))
        .MaxBy(log => (log.LastEpoch, log.EndOffset, log.StartOffset, !log.IsDamaged));

    private static bool Refutes(ReplicaLog older, ReplicaLog later, IReadOnlyList<int> members)
    {
        bool isMember = members.Contains(older.BrokerId);
        if (older.StartOffset >= later.EndOffset)
        {
            // All offsets of the other log are deleted, unless an unclean election has used them again.
            bool hasCommittedSince = older.LastEpoch >= 0 && later.EpochOf(later.HighWatermark - 1) > older.LastEpoch;
            return isMember || !(members.Contains(later.BrokerId) || hasCommittedSince);
        }

        long trustedEnd = isMember ? older.EndOffset : older.HighWatermark;
        long lastCommon = Math.Min(trustedEnd, later.EndOffset) - 1;
        if (members.Contains(later.BrokerId) || lastCommon < later.HighWatermark)
        {
            return false;
        }

        return older.EpochOf(lastCommon) is { } trusted && later.EpochOf(lastCommon) is { } other && trusted != other;
    }
}
