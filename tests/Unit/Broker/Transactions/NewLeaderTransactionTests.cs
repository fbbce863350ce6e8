using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

/// <summary>The first write of a transaction, which reaches a replica just before it leads, or a second time.</summary>
public sealed class NewLeaderTransactionTests
{
    private const int Successor = 2;

    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();
    private InitProducerIdResponse _producer = new();

    public NewLeaderTransactionTests()
    {
        int coordinator = _cluster.Coordinator("tx", keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        _cluster.AdvanceUntil(() =>
            (_producer = _cluster.Call<InitProducerIdResponse>(init, coordinator, 5)).ProducerId >= 0);
        AddPartition(coordinator);
    }

    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    public void Produce_ReplicaLeadsOnlyByTheTimeOfTheAppend_CanBeRetriedAndIsNotOvertaken(short version)
    {
        Pending<ProduceResponse>? early = null;

        // The replica's strand is busy, so the new metadata waits in its queue while the request arrives.
        _cluster.Run(() => _cluster.Nodes[Successor].Replicas!.Get(new TopicPartition(Orders.Name, 0))!.Inspect(() =>
        {
            _cluster.Fence(1);
            early = Produce(0, version);
        }));
        _cluster.Advance(1000);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, ErrorOf(early!));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, ErrorOf(Produce(1, version)));
        Assert.Equal(ErrorCode.None, ErrorOf(Produce(0, version)));
        Assert.Equal(ErrorCode.None, ErrorOf(Produce(1, version)));
    }

    [Fact]
    public void Produce_AfterALateDuplicateOfTheLastTransaction_IsAccepted()
    {
        _cluster.Fence(1);
        int coordinator = _cluster.Coordinator("tx", keyType: 1);
        Assert.Equal(ErrorCode.None, ErrorOf(Produce(0, 11)));
        EndTxnRequest end = new()
        {
            TransactionalId = "tx",
            ProducerId = _producer.ProducerId,
            ProducerEpoch = _producer.ProducerEpoch,
            Committed = true,
        };
        Assert.Equal(ErrorCode.None, _cluster.Call<EndTxnResponse>(end, coordinator, 3).ErrorCode);
        _cluster.Advance(100);
        Assert.Equal(ErrorCode.TransactionAbortable, ErrorOf(Produce(0, 11)));

        AddPartition(coordinator);

        Assert.Equal(ErrorCode.None, ErrorOf(Produce(1, 11)));
    }

    private static ErrorCode ErrorOf(Pending<ProduceResponse> produce) =>
        produce.Await().Responses[0].PartitionResponses[0].ErrorCode;

    private void AddPartition(int coordinator)
    {
        AddPartitionsToTxnRequest add = new()
        {
            V3AndBelowTransactionalId = "tx",
            V3AndBelowProducerId = _producer.ProducerId,
            V3AndBelowProducerEpoch = _producer.ProducerEpoch,
            V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
        };
        _cluster.Call<AddPartitionsToTxnResponse>(add, coordinator, 3);
    }

    private Pending<ProduceResponse> Produce(int sequence, short version)
    {
        RecordBatchOptions options = new()
        {
            ProducerId = _producer.ProducerId,
            ProducerEpoch = _producer.ProducerEpoch,
            BaseSequence = sequence,
            IsTransactional = true,
        };
        return _cluster.Connect(Successor).Produce(Orders.Batch(1, options), version: version, transactionalId: "tx");
    }
}
