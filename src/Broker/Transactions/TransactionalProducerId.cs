namespace KRaftSharp.Broker.Transactions;

/// <summary>The transactional id, producer id and epoch that a request carries.</summary>
internal readonly record struct TransactionalProducerId(string TransactionalId, long ProducerId, short ProducerEpoch)
{
    /// <summary>For an operator's InitProducerId: the start time of the only transaction that it may abort.</summary>
    public long? AbortsOnlyStartMs { get; init; }
}
