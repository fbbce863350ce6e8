using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations.Transactions;

/// <summary>The requests with which <see cref="HangingTransactions"/> examines a cluster. Each throws if it fails.
/// </summary>
internal interface ITransactionCluster
{
    /// <summary>Asks the leader of a partition.</summary>
    Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(TopicPartition partition);

    /// <summary>Lists the transactional ids of some producers. It also throws if a coordinator is missing.</summary>
    Task<IReadOnlyList<TransactionListing>> ListAsync(long[] producerIds);

    /// <summary>Returns the partitions of an id's transaction, or null if the coordinator does not know the id.
    /// </summary>
    Task<IReadOnlyList<TopicPartition>?> FindPartitionsAsync(string transactionalId);

    Task<TopicCopies> FindCopiesAsync(IEnumerable<string> topics);
}
