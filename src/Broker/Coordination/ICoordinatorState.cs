using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The state of one partition of a coordinator's topic: persisted state and in-memory state.</summary>
/// <remarks>All methods run on the shard's strand. Only replay changes the persisted state.</remarks>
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

    /// <summary>Called before each operation, for a state that tells committed records from others.</summary>
    void Committed(long highWatermark)
    {
    }

    /// <summary>Called when the shard closes, before its parked responses fail.</summary>
    void Unloaded();
}
