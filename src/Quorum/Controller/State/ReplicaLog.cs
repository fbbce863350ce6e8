using KRaftSharp.Log.Epochs;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The log of a replica, as its broker reports it while the partition has no leader. <see cref="LogRanking"/>
/// compares these reports.</summary>
/// <param name="HighWatermark">After a restart, the last checkpointed value.</param>
/// <param name="IsFlushed">True if the replica has flushed each record before it counted for an acknowledgement, and
/// still has that disk.</param>
/// <param name="Epochs">The latest leader epochs that have records, in order.</param>
/// <param name="IsDamaged">True if records before the end are unreadable or missing.</param>
internal sealed record ReplicaLog(
    int BrokerId, long StartOffset, long EndOffset, long HighWatermark, bool IsFlushed,
    IReadOnlyList<EpochEntry> Epochs,
    bool IsDamaged = false)
{
    /// <summary>The epoch of the last record; -1 without records.</summary>
    public int LastEpoch => Epochs.Count == 0 ? -1 : Epochs[^1].Epoch;

    /// <summary>Returns the epoch of a record below the end, or null if the report does not reach back to it.</summary>
    public int? EpochOf(long offset) =>
        Epochs.Where(entry => entry.StartOffset <= offset).Select(entry => (int?)entry.Epoch).LastOrDefault();
}
