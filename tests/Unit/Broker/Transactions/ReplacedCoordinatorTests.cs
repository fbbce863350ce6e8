using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

/// <summary>A coordinator that has been replaced, and whose metadata is behind. The producer has continued at the
/// successor, so by the old coordinator's state its requests look wrong.</summary>
public sealed class ReplacedCoordinatorTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();
    private readonly int _old;
    private readonly int _successor;
    private InitProducerIdResponse _producer = new();

    public ReplacedCoordinatorTests()
    {
        _old = _cluster.Coordinator("tx", keyType: 1);
        Initialize(_old);
        _cluster.PauseReplication(_old, isMetadata: true);
        _cluster.Run(() => _cluster.Nodes[_old].SetOperatorFence(true));
        _cluster.AdvanceUntil(() => _cluster.Nodes[0].Image.Cluster.Broker(_old)!.IsFenced);
        _cluster.Advance(100);
        FindCoordinatorRequest find = new() { KeyType = 1, CoordinatorKeys = ["tx"] };
        _successor = _cluster.Call<FindCoordinatorResponse>(find, (_old % 3) + 1).Coordinators[0].NodeId;
        Assert.NotEqual(_old, _successor);
    }

    [Fact]
    public void EndTxn_OfATransactionThatBeganAtTheSuccessor_CanBeRetried()
    {
        Assert.Equal(ErrorCode.None, ErrorOf(Add(_successor).Await()));

        Assert.Equal(ErrorCode.NotCoordinator, AfterCatchingUp(Commit(_old)).ErrorCode);
        Assert.Equal(ErrorCode.None, Commit(_successor).Await().ErrorCode);
    }

    [Fact]
    public void AddPartitions_WithAnEpochFromTheSuccessor_DoesNotFenceTheProducer()
    {
        Initialize(_successor);

        Assert.Equal(ErrorCode.NotCoordinator, ErrorOf(AfterCatchingUp(Add(_old))));
    }

    [Fact]
    public void Verification_OfAPartitionThatWasAddedAtTheSuccessor_CanBeRetried()
    {
        Assert.Equal(ErrorCode.None, ErrorOf(Add(_successor).Await()));
        AddPartitionsToTxnRequest verify = new();
        verify.Transactions.Add(new()
        {
            TransactionalId = "tx",
            ProducerId = _producer.ProducerId,
            ProducerEpoch = _producer.ProducerEpoch,
            VerifyOnly = true,
            Topics = [new() { Name = Orders.Name, Partitions = [0] }],
        });

        var response = AfterCatchingUp(_cluster.Connect(_old).Send<AddPartitionsToTxnResponse>(verify, version: 5));

        Assert.Equal(
            ErrorCode.NotCoordinator,
            (ErrorCode)response.ResultsByTransaction[0].TopicResults[0].ResultsByPartition[0].PartitionErrorCode);
    }

    private static ErrorCode ErrorOf(AddPartitionsToTxnResponse response) =>
        (ErrorCode)response.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode;

    private T AfterCatchingUp<T>(Pending<T> call)
        where T : class, IApiMessage
    {
        _cluster.Advance(100);
        _cluster.ResumeReplication(_old, isMetadata: true);
        return call.Await();
    }

    private void Initialize(int coordinator)
    {
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        _cluster.AdvanceUntil(() =>
            (_producer = _cluster.Call<InitProducerIdResponse>(init, coordinator, 5)).ProducerId >= 0);
    }

    private Pending<AddPartitionsToTxnResponse> Add(int coordinator) =>
        _cluster.Connect(coordinator).Send<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest
            {
                V3AndBelowTransactionalId = "tx",
                V3AndBelowProducerId = _producer.ProducerId,
                V3AndBelowProducerEpoch = _producer.ProducerEpoch,
                V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
            },
            version: 3);

    private Pending<EndTxnResponse> Commit(int coordinator) => _cluster.Connect(coordinator).Send<EndTxnResponse>(
        new EndTxnRequest
        {
            TransactionalId = "tx",
            ProducerId = _producer.ProducerId,
            ProducerEpoch = _producer.ProducerEpoch,
            Committed = true,
        },
        version: 5);
}
