using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Clients;

/// <summary>Routes that describe transactions and producers, and abort hanging transactions.</summary>
internal sealed class TransactionRoutes(AdminServices services)
{
    private const sbyte TransactionKey = 1;
    private const int AbortTimeoutMs = 60_000;

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/transactions", Right.PerItem, "All transactional ids with their states.", ListAsync)
        { Response = AdminJson.Default.IReadOnlyListTransactionSummary },
        new("GET", "/v1/transactions/{transactional_id}", Right.DescribeTransaction, "A transactional id.",
            async call =>
            AdminResponse.Ok(await DescribeAsync(call.Route("transactional_id")), AdminJson.Default.TransactionData))
        { Response = AdminJson.Default.TransactionData },
        new("POST", "/v1/transactions/{transactional_id}:abort", Right.WriteTransaction,
            "Fences the producer and aborts its open transaction.", AbortAsync)
        { Success = 204, Query = [AdminQuery.DryRun] },
        new("GET", "/v1/topics/{topic_name}/partitions/{partition_id}/producers", Right.ReadTopic,
            "The active producers of a partition.", ProducersAsync)
        { Response = AdminJson.Default.IReadOnlyListProducerData },
    ];

    private async ValueTask<AdminResponse> ListAsync(AdminCall call)
    {
        IReadOnlyList<List<TransactionSummary>> lists =
            await services.Kafka.CallCoordinatorsAsync(TopicNames.TransactionState, ListAsync);
        IReadOnlyList<TransactionSummary> all = Coordinators.Join(lists, one => one.TransactionalId);
        return AdminResponse.Ok(all, AdminJson.Default.IReadOnlyListTransactionSummary);
    }

    private Task<List<TransactionSummary>> ListAsync(int broker) =>
        services.Kafka.CallAsync(broker, new ListTransactionsRequest(), (ListTransactionsResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode);
            return response.TransactionStates.ConvertAll(state =>
                new TransactionSummary(state.TransactionalId, state.ProducerId, state.TransactionState, broker));
        });

    private Task<TransactionData> DescribeAsync(string id) => services.Kafka.AtCoordinatorAsync(
        id, coordinator => DescribeAsync(id, coordinator), TransactionKey);

    private async Task<TransactionData> DescribeAsync(string id, int coordinator)
    {
        DescribeTransactionsRequest request = new() { TransactionalIds = [id] };
        return await services.Kafka.CallAsync(coordinator, request, (DescribeTransactionsResponse response) =>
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

    /// <summary>Bumps the producer epoch, which fences the producer and aborts its open transaction.</summary>
    private async ValueTask<AdminResponse> AbortAsync(AdminCall call)
    {
        TransactionData transaction = await DescribeAsync(call.Route("transactional_id"));
        if (!call.IsDryRun)
        {
            InitProducerIdRequest request = new()
            {
                TransactionalId = transaction.TransactionalId,

                // Ask for no more than the transaction's own timeout, because transaction.max.timeout.ms can be lower
                // than AbortTimeoutMs, and the coordinator would then reject the request.
                TransactionTimeoutMs = Math.Min(AbortTimeoutMs, transaction.TimeoutMs),
                ProducerId = -1,
                ProducerEpoch = -1,
            };
            await services.Kafka.CallAsync(transaction.Coordinator, request, (InitProducerIdResponse response) =>
            {
                // CONCURRENT_TRANSACTIONS means that the abort is in progress.
                if (response.ErrorCode != ErrorCode.ConcurrentTransactions)
                {
                    AdminHttpException.ThrowIf(response.ErrorCode);
                }

                return true;
            });
        }

        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> ProducersAsync(AdminCall call)
    {
        string topic = call.Route("topic_name");
        int partition = call.RouteInt("partition_id");
        DescribeProducersRequest request = new()
        {
            Topics = [new DescribeProducersRequest.TopicRequest { Name = topic, PartitionIndexes = [partition] }],
        };
        return await services.Kafka.AtLeaderAsync(
            topic, partition, leader => services.Kafka.CallAsync(leader, request, (
            DescribeProducersResponse response) =>
        {
            DescribeProducersResponse.PartitionResponse result = response.Topics[0].Partitions[0];
            AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
            IReadOnlyList<ProducerData> producers = result.ActiveProducers.ConvertAll(producer => new ProducerData(
                producer.ProducerId, producer.ProducerEpoch, producer.LastSequence, producer.LastTimestamp,
                producer.CurrentTxnStartOffset < 0 ? null : producer.CurrentTxnStartOffset));
            return AdminResponse.Ok(producers, AdminJson.Default.IReadOnlyListProducerData);
        }));
    }
}
