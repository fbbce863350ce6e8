using KRaftSharp.Broker.Events;
using KRaftSharp.Client;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Clients;

/// <summary>Routes that describe transactions and producers, and abort open and hanging transactions.</summary>
internal sealed class TransactionRoutes(AdminServices services)
{
    private const string Partition = "/v1/topics/{topic_name}/partitions/{partition_id}";

    private static readonly AdminQuery Started = new(
        "started_ms", "integer",
        "Abort only the transaction with this start. If it has ended, the response is 409, and nothing is changed.");

    private static readonly AdminQuery StartOffset = new("start_offset", "integer", "Its first offset (required).");

    private readonly TransactionCalls _calls = new(services.Kafka);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/transactions", Right.PerItem, "All transactional ids with their states.", ListAsync)
        { Response = AdminJson.Default.IReadOnlyListTransactionSummary },
        new("GET", "/v1/transactions/{transactional_id}", Right.DescribeTransaction, "A transactional id.",
            async call => AdminResponse.Ok(
                await _calls.DescribeAsync(call.Route("transactional_id")), AdminJson.Default.TransactionData))
        { Response = AdminJson.Default.TransactionData },
        new("POST", "/v1/transactions/{transactional_id}:abort", Right.WriteTransaction,
            "Fences the producer and aborts its open transaction.", AbortAsync)
        { Success = 204, Query = [AdminQuery.DryRun, Started] },
        new("GET", Partition + "/producers", Right.ReadTopic, "The active producers of a partition.", ProducersAsync)
        { Response = AdminJson.Default.IReadOnlyListProducerData },
        new("POST", Partition + "/hanging-transaction:abort", Right.AlterCluster,
            "Aborts a hanging transaction in this partition. Rejected with 409 unless it hangs now.", AbortHangingAsync)
        { Success = 204, Query = [AdminQuery.DryRun, StartOffset] },
    ];

    private static TopicPartition PartitionOf(AdminCall call) =>
        new(call.Route("topic_name"), call.RouteInt("partition_id"));

    private static AdminHttpException Ended(TransactionData now, long? startedMs) => AdminHttpException.Outdated(
        (now.StartedMs == startedMs ? now.State : null) switch
        {
            "PrepareCommit" or "CompleteCommit" => "This transaction has already committed",
            "PrepareAbort" or "CompleteAbort" => "This transaction has already been aborted",
            _ => "This transaction has already ended, and its producer has continued",
        });

    private async ValueTask<AdminResponse> ListAsync(AdminCall call)
    {
        IReadOnlyList<TransactionSummary> all =
        [
            .. from one in await _calls.ListAsync([])
               select new TransactionSummary(one.TransactionalId, one.ProducerId, one.State, one.CoordinatorId),
        ];
        return AdminResponse.Ok(all, AdminJson.Default.IReadOnlyListTransactionSummary);
    }

    private async ValueTask<AdminResponse> AbortAsync(AdminCall call)
    {
        string id = call.Route("transactional_id");
        long? startedMs = call.Query(Started.Name) is null ? null : call.QueryLong(Started.Name, 0);
        TransactionData transaction = await _calls.DescribeAsync(id);
        bool isOpen = transaction.State == "Ongoing";
        if (startedMs is not null && (!isOpen || transaction.StartedMs != startedMs))
        {
            throw Ended(transaction, startedMs);
        }

        if (!call.IsDryRun && !await _calls.FenceAsync(transaction, startedMs))
        {
            throw Ended(await _calls.DescribeAsync(id), startedMs);
        }

        HttpChange.Current?.Done = NodeEvent.OfTransaction(
            EventKinds.Change, id, isOpen ? "its open transaction was aborted" : "its producer was fenced");
        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> AbortHangingAsync(AdminCall call)
    {
        TopicPartition partition = PartitionOf(call);
        long offset = call.Query(StartOffset.Name) is null
            ? throw AdminHttpException.BadRequest($"{StartOffset.Name} is required")
            : call.QueryLong(StartOffset.Name, 0);
        OpenTransaction hanging = await FindHangingAsync(partition, offset);
        if (!call.IsDryRun)
        {
            await _calls.AbortAsync(hanging.ToAbort());
        }

        HttpChange.Current?.Done = NodeEvent.OfTopic(
            EventKinds.Change, partition.Topic,
            $"aborted the hanging transaction at offset {offset} of partition {partition.Partition}");
        return AdminResponse.NoContent;
    }

    private async Task<OpenTransaction> FindHangingAsync(TopicPartition partition, long offset)
    {
        // The caller may lack the permissions to see the partition's producers and all transactional ids.
        using IDisposable scope = AdminCaller.AsNode();
        List<OpenTransaction> open = await HangingTransactions.ReadOpenAsync(_calls, [partition]);
        OpenTransaction named = open.Find(one => one.StartOffset == offset)
            ?? throw AdminHttpException.Outdated($"{partition} has no open transaction at offset {offset}");
        return await HangingTransactions.FindAsync(_calls, [named]) is [var hanging]
            ? hanging
            : throw AdminHttpException.Outdated($"The transaction at offset {offset} of {partition} does not hang");
    }

    private async ValueTask<AdminResponse> ProducersAsync(AdminCall call)
    {
        IReadOnlyList<ProducerData> producers =
        [
            .. from one in await _calls.DescribeProducersAsync(PartitionOf(call))
               select new ProducerData(
                   one.ProducerId, one.Epoch, one.LastSequence, one.LastTimestampMs,
                   one.TransactionStartOffset < 0 ? null : one.TransactionStartOffset),
        ];
        return AdminResponse.Ok(producers, AdminJson.Default.IReadOnlyListProducerData);
    }
}
