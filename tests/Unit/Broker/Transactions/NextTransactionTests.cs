using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

/// <summary>A transaction that begins while a marker of the previous one waits for a flush.</summary>
public sealed class NextTransactionTests
{
    private const int BackoffMs = 20;

    private readonly ManualCluster _cluster = new ManualCluster("log.flush.interval.messages=1").WithOrders();
    private readonly TaskCompletionSource _marker = new();
    private readonly int _coordinator;
    private InitProducerIdResponse _producer = new();

    public NextTransactionTests()
    {
        _coordinator = _cluster.Coordinator("tx", keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        _cluster.AdvanceUntil(() =>
            (_producer = _cluster.Call<InitProducerIdResponse>(init, _coordinator, 5)).ProducerId >= 0);
        Assert.Equal(ErrorCode.None, ErrorOf(AddPartition()));
        _cluster.Disks[1].OnFlush = path =>
            path.Contains(Orders.Name, StringComparison.Ordinal) ? _marker.Task : Task.CompletedTask;
        EndTxnRequest end = new()
        {
            TransactionalId = "tx",
            ProducerId = _producer.ProducerId,
            ProducerEpoch = _producer.ProducerEpoch,
            Committed = true,
        };
        Assert.Equal(ErrorCode.None, _cluster.Call<EndTxnResponse>(end, _coordinator, 3).ErrorCode);
    }

    [Fact]
    public void AddPartitions_MarkerIsWrittenSoon_SucceedsWithoutARetry()
    {
        Pending<AddPartitionsToTxnResponse>[] adds = [AddPartition(), AddPartition()];
        _cluster.Advance(BackoffMs - 1);
        Assert.All(adds, static add => Assert.Null(add.Response));

        _cluster.Run(_marker.SetResult);
        Assert.All(adds, static add => Assert.Equal(ErrorCode.None, ErrorOf(add)));
    }

    [Fact]
    public void AddPartitions_WaitsForTheMarker_SharesAFlushWithTheEndOfThePreviousTransaction()
    {
        Pending<AddPartitionsToTxnResponse> add = AddPartition();
        int flushes = 0;
        _cluster.Disks[_coordinator].OnFlush = path =>
        {
            flushes += path.Contains("__transaction_state", StringComparison.Ordinal) ? 1 : 0;
            return Task.CompletedTask;
        };

        _cluster.Run(_marker.SetResult);

        Assert.Equal((ErrorCode.None, 1), (ErrorOf(add), flushes));
    }

    [Fact]
    public void AddPartitions_OfAFencedProducerWaitsForTheMarker_IsRefused()
    {
        _producer.ProducerEpoch++;
        Pending<AddPartitionsToTxnResponse> add = AddPartition();

        _cluster.Run(_marker.SetResult);

        Assert.Equal(ErrorCode.ProducerFenced, ErrorOf(add));
    }

    [Fact]
    public void AddPartitions_MarkerIsLate_FailsAfterOneBackoff()
    {
        Pending<AddPartitionsToTxnResponse> add = AddPartition();
        _cluster.Advance(BackoffMs);
        Assert.Equal(ErrorCode.ConcurrentTransactions, ErrorOf(add));

        _cluster.Run(_marker.SetResult);
        Assert.Equal(ErrorCode.None, ErrorOf(AddPartition()));
    }

    private static ErrorCode? ErrorOf(Pending<AddPartitionsToTxnResponse> add) =>
        (ErrorCode?)add.Response?.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode;

    private Pending<AddPartitionsToTxnResponse> AddPartition() =>
        _cluster.Connect(_coordinator).Send<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest
            {
                V3AndBelowTransactionalId = "tx",
                V3AndBelowProducerId = _producer.ProducerId,
                V3AndBelowProducerEpoch = _producer.ProducerEpoch,
                V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
            },
            version: 3);
}
