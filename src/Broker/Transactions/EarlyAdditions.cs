using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Transactions;

/// <summary>A request that adds partitions to a transaction.</summary>
/// <param name="Decide">Returns its transition from a state.</param>
internal sealed record Addition(
    Func<TransactionMetadata?, TransactionTransition> Decide, DeferredResponse<TransactionResult> Response);

/// <summary>Holds the additions that arrive before the markers of the previous transaction are written.</summary>
/// <remarks>A producer that commits and at once begins again is always that early. Kafka answers
/// CONCURRENT_TRANSACTIONS, and the producer then pauses for far longer than the markers take. Here, the request waits
/// for them, but at most for <paramref name="waitMs"/>.</remarks>
internal sealed class EarlyAdditions(ShardTimers timers, int waitMs)
{
    private const string Timer = "await ";

    private readonly Dictionary<string, List<Addition>> _waiting = [];

    public void Hold(string transactionalId, Addition addition)
    {
        if (_waiting.TryAdd(transactionalId, []))
        {
            timers.Set(Timer + transactionalId, waitMs, () => Refuse(transactionalId));
        }

        _waiting[transactionalId].Add(addition);
    }

    /// <summary>Ends the waits for one id. The caller must answer them.</summary>
    public List<Addition> Take(string transactionalId)
    {
        if (!_waiting.Remove(transactionalId, out List<Addition>? additions))
        {
            return [];
        }

        timers.Cancel(Timer + transactionalId);
        return additions;
    }

    private CoordinatorDecision Refuse(string transactionalId)
    {
        Take(transactionalId).ForEach(one => one.Response.Set(new TransactionResult(ErrorCode.ConcurrentTransactions)));
        return CoordinatorDecision.Nothing;
    }
}
