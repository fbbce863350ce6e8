namespace KRaftSharp.Quorum.Raft;

/// <summary>Receives all committed records, in order and without gaps.</summary>
/// <remarks>
/// Called on the quorum's strand: an implementation posts to its own strand and returns. Batches that follow a snapshot
/// start at its end offset.
/// </remarks>
public interface IQuorumListener
{
    /// <summary>Receives the next committed batches, at least one.</summary>
    void HandleCommit(IReadOnlyList<CommittedBatch> batches);

    /// <summary>Replaces all state with a snapshot. Called at startup, or if the needed records have left the
    /// log.</summary>
    /// <param name="reader">Owned by the listener, which must dispose it. Not thread-safe.</param>
    void HandleLoadSnapshot(ISnapshotReader reader);

    /// <summary>Handles a change of leader or epoch. A new leader is notified only after it has received all records of
    /// earlier epochs, so it can act immediately. Loss of leadership is reported without delay.</summary>
    void HandleLeaderChange(LeaderAndEpoch leader);

    /// <summary>Asks the listener that writes snapshots for one now, because a file is damaged. It can be called again
    /// before that snapshot is published.</summary>
    void HandleSnapshotRequest()
    {
    }
}
