namespace KRaftSharp.Quorum.Controller.State;

/// <summary>Finds the log that holds all acknowledged records that any of the given logs holds.
/// <see cref="RecoveryCase"/> elects its broker.</summary>
/// <remarks>
/// <para>KIP-966 takes the log with the latest epoch, and of those the longest. That alone can be wrong, because a
/// leader commits records of earlier epochs without writing one of its own. Say broker 1 writes offset 10 in epoch 1,
/// and broker 2 writes another record at offset 10 in epoch 2. Neither is replicated. Broker 1 then leads again, and
/// commits its record with broker 3. Broker 2 has the latest epoch, but not the committed record. So a log is first
/// ruled out if an older one refutes it.</para>
/// <para>Of logs with the same end, the one with the higher start wins, because the other has missed a deletion. Damage
/// decides only between equals: a repair fills a hole from a shorter log, but nothing would bring back the end of a
/// longer one. See docs/internals/recovery.md.</para>
/// </remarks>
internal static class LogRanking
{
    /// <param name="logs">The logs in the order of the assignment, which decides between equals.</param>
    /// <param name="members">Replicas that were in sync when the high watermark last moved. They may have lost
    /// records since, but hold none in the place of a committed one.</param>
    public static ReplicaLog? Best(IReadOnlyList<ReplicaLog> logs, IReadOnlyList<int> members) => logs
        .Where(log => !logs.Any(older => older.LastEpoch < log.LastEpoch && Refutes(older, log, members)))
        .MaxBy(log => (log.LastEpoch, log.EndOffset, log.StartOffset, !log.IsDamaged));

    /// <summary>True if the log with the older last epoch proves that the other log must not lead: the other ends
    /// before records that were committed, or has a different record in the place of one.</summary>
    private static bool Refutes(ReplicaLog older, ReplicaLog later, IReadOnlyList<int> members)
    {
        bool isMember = members.Contains(older.BrokerId);
        if (older.StartOffset >= later.EndOffset)
        {
            // The older log starts at or after the end of the later one. Only committed records are deleted, so the
            // later log is behind, unless an unclean election has used those offsets again.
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
