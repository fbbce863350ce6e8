using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The services that all shards of the transaction coordinator use.</summary>
internal sealed record TransactionServices
{
    public required TransactionOptions Options { get; init; }

    public required ITransactionMarkers Markers { get; init; }

    /// <summary>Receives the events for operators. Null if they are not wanted.</summary>
    public EventLog? Events { get; init; }

    public required Func<long> WallClockMs { get; init; }

    /// <summary>Returns the wall-clock time against which idle transactional ids expire. While the node's clock may be
    /// wrong, it returns a time at which nothing has expired.</summary>
    public Func<long> ExpiryClockMs { get => field ?? WallClockMs; init; }

    /// <summary>The finalized level of transaction.version.</summary>
    public required Func<short> ServerVersion { get; init; }

    /// <summary>Returns the coordinator epoch: the leader epoch of a transaction log partition.</summary>
    public required Func<int, int> CoordinatorEpoch { get; init; }

    /// <summary>Queues an operation on a partition's strand.</summary>
    public required Action<int, Func<TransactionState, CoordinatorDecision>> Run { get; init; }
}
