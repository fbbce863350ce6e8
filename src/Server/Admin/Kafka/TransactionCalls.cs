using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Describes and aborts transactions.</summary>
internal sealed class TransactionCalls(KafkaGateway kafka) : ITransactionCluster
{
    private const sbyte TransactionKey = 1;
    private const int AbortTimeoutMs = 60_000;

    /// <param name="producerIds">None selects all transactional ids.</param>
    public async Task<IReadOnlyList<TransactionListing>> ListAsync(long[] producerIds) => Coordinators.Join(
        await kafka.CallCoordinatorsAsync(TopicNames.TransactionState, broker => ListAsync(broker, producerIds)),
        one => one.TransactionalId);

    public Task<TransactionData> DescribeAsync(string id) =>
        kafka.AtCoordinatorAsync(id, coordinator => DescribeAsync(id, coordinator), TransactionKey);

    public async Task<IReadOnlyList<TopicPartition>?> FindPartitionsAsync(string transactionalId)
    {
        try
        {
            TransactionData found = await DescribeAsync(transactionalId);
            return [.. found.Partitions.Select(one => new TopicPartition(one.Topic, one.Partition))];
        }
        catch (AdminHttpException error) when (error.Error == ErrorCode.TransactionalIdNotFound)
        {
            return null;
        }
    }

    public Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(TopicPartition partition)
    {
        DescribeProducersRequest request = new()
        {
            Topics = [new() { Name = partition.Topic, PartitionIndexes = [partition.Partition] }],
        };
        return kafka.AtLeaderAsync(partition.Topic, partition.Partition, leader =>
            kafka.CallAsync(leader, request, IReadOnlyList<ProducerDescription> (DescribeProducersResponse response) =>
            {
                DescribeProducersResponse.PartitionResponse result = response.Topics[0].Partitions[0];
                AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
                return result.ActiveProducers.ConvertAll(one => new ProducerDescription(
                    one.ProducerId, one.ProducerEpoch, one.LastSequence, one.LastTimestamp, one.CoordinatorEpoch,
                    one.CurrentTxnStartOffset));
            }));
    }

    public Task<TopicCopies> FindCopiesAsync(IEnumerable<string> topics) =>
        kafka.CallAnyAsync(CopyOrigins.Request(topics), (MetadataResponse found) => new TopicCopies(found));

    /// <summary>Bumps the producer epoch, which fences the producer and aborts its open transaction. Returns false if
    /// the coordinator no longer has the transaction with the given start open, and so has changed nothing.</summary>
    /// <param name="startedMs">Null to fence the producer in any state. Apache Kafka and older releases ignore it, so
    /// the caller must also compare it with the description.</param>
    public Task<bool> FenceAsync(TransactionData transaction, long? startedMs)
    {
        InitProducerIdRequest request = new()
        {
            TransactionalId = transaction.TransactionalId,

            // Ask for no more than the transaction's own timeout, because transaction.max.timeout.ms can be lower than
            // AbortTimeoutMs, and the coordinator would then reject the request.
            TransactionTimeoutMs = Math.Min(AbortTimeoutMs, transaction.TimeoutMs),
            ProducerId = -1,
            ProducerEpoch = -1,
            UnknownTags = startedMs is null ? null : OwnMessages.AbortCondition.ToFields(startedMs),
        };
        return kafka.CallAsync(transaction.Coordinator, request, (InitProducerIdResponse response) =>
            response.ErrorCode switch
            {
                // CONCURRENT_TRANSACTIONS means that the abort is in progress.
                ErrorCode.None or ErrorCode.ConcurrentTransactions => true,
                ErrorCode.InvalidTxnState => false,
                var error => throw AdminHttpException.Of(error, null),
            });
    }

    /// <summary>Writes an abort marker to one partition, without the coordinator.</summary>
    public async Task AbortAsync(AbortSpec spec)
    {
        ErrorCode error = await kafka.CallAsync(
            kafka.LeaderOf(spec.Partition.Topic, spec.Partition.Partition), spec.ToRequest(),
            (WriteTxnMarkersResponse response) => response.Markers[0].Topics[0].Partitions[0].ErrorCode);
        AdminHttpException.ThrowIf(error);
    }

    private Task<List<TransactionListing>> ListAsync(int broker, long[] producerIds) => kafka.CallAsync(
        broker, new ListTransactionsRequest { ProducerIdFilters = [.. producerIds] },
        (ListTransactionsResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode);
            return response.TransactionStates.ConvertAll(state =>
                new TransactionListing(state.TransactionalId, state.ProducerId, state.TransactionState, broker));
        });

    private Task<TransactionData> DescribeAsync(string id, int coordinator) => kafka.CallAsync(
        coordinator, new DescribeTransactionsRequest { TransactionalIds = [id] },
        (DescribeTransactionsResponse response) =>
        {
            DescribeTransactionsResponse.TransactionStateValue state = response.TransactionStates[0];
            AdminHttpException.ThrowIf(state.ErrorCode);
            return new TransactionData(
                state.TransactionalId, state.ProducerId, state.ProducerEpoch, state.TransactionState, coordinator,
                state.TransactionTimeoutMs, state.TransactionStartTimeMs < 0 ? null : state.TransactionStartTimeMs,
                [.. from topic in state.Topics
                    from partition in topic.Partitions
                    select new PartitionBody(topic.Topic, partition)]);
        });
}
