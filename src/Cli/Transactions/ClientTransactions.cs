using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Transactions;

/// <summary>Sends the requests of <see cref="HangingTransactions"/> with the admin client.</summary>
internal sealed class ClientTransactions(KafkaAdmin admin, CancellationToken cancellation) : ITransactionCluster
{
    /// <summary>Returns the hanging transactions that have had no write after <paramref name="latestMs"/>.</summary>
    public Task<List<OpenTransaction>> FindHangingAsync(
        IEnumerable<KeyValuePair<TopicPartition, IReadOnlyList<ProducerDescription>>> producers, long latestMs) =>
        HangingTransactions.FindAsync(
            this,
            [
                .. producers.SelectMany(found => OpenTransaction.Of(found.Key, found.Value))
                    .Where(one => one.Producer.LastTimestampMs <= latestMs),
            ]);

    public async Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(TopicPartition partition) =>
        (await admin.Transactions.DescribeProducersAsync([partition], cancellation))[partition].Value;

    public async Task<IReadOnlyList<TransactionListing>> ListAsync(long[] producerIds)
    {
        IReadOnlyList<TransactionListing> listed =
            await admin.Transactions.ListAsync(new() { ProducerIds = producerIds }, cancellation);

        // A coordinator can also fail during the listing.
        (await admin.Transactions.CheckCoordinatorsAsync(cancellation)).ThrowIfFailed();
        return listed;
    }

    public async Task<IReadOnlyList<TopicPartition>?> FindPartitionsAsync(string transactionalId)
    {
        Outcome<TransactionDescription> found =
            (await admin.Transactions.DescribeAsync([transactionalId], cancellation))[transactionalId];
        return found.Error switch
        {
            ErrorCode.TransactionalIdNotFound => null,
            ErrorCode.TransactionalIdAuthorizationFailed => throw new KafkaException(
                found.Error, "to tell hanging from healthy transactions needs DESCRIBE on all transactional ids"),
            _ => found.Value.Partitions,
        };
    }

    public async Task<TopicCopies> FindCopiesAsync(IEnumerable<string> topics) =>
        new(await admin.Topics.MetadataAsync(topics, withRights: false, cancellation));
}
