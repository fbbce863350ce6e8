using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The state that a <see cref="CoordinatorShard{TState}"/> keeps for one partition of a coordinator's topic,
/// such as the groups of that partition.</summary>
/// <remarks>All methods run on the shard's strand. The part of the state that is stored in the log normally changes
/// only by replay, so the same code builds it during a load and after each append. The exception is a decision whose
/// <c>IsReplayed</c> is false, as for classic groups. Timers and parked requests exist only in memory.</remarks>
internal interface ICoordinatorState
{
    /// <summary>Applies a record, during loading and after each append.</summary>
    /// <param name="value">Null for a tombstone.</param>
    /// <param name="producer">Set while the record's transaction is open.</param>
    void Replay(long offset, ICoordinatorRecord key, ICoordinatorRecord? value, ProducerStamp? producer);

    /// <summary>Applies a marker that commits or aborts a producer's transaction.</summary>
    void ReplayMarker(ProducerStamp producer, bool isCommit);

    /// <summary>Called during loading, before the replay of a record that was written at this time.</summary>
    void LoadingRecord(long timestampMs)
    {
    }

    /// <summary>Called after the whole log is replayed. Operations and timers may run from now on.</summary>
    void Loaded();

    /// <summary>Passes the high watermark before each operation. A state needs it only if it keeps committed records
    /// apart from the others.</summary>
    void Committed(long highWatermark)
    {
    }

    /// <summary>Called when the shard closes, before its parked responses fail.</summary>
    void Unloaded();
}
