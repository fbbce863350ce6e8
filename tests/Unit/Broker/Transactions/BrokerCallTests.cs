using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tests.Unit.Broker.Apis;
using KRaftSharp.Tests.Unit.Client;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

/// <summary>The calls between a transaction's coordinator and the leaders of its partitions. The test plays the other
/// broker. The simulations hold each such response to <see cref="KafkaSenders"/> too.</summary>
public sealed class BrokerCallTests
{
    private const long Producer = 7;

    private readonly ManualCluster _cluster = new();

    [Fact]
    public void Marker_AnyFailureOfItsWrite_GetsAnErrorThatKafkaAccepts() => Assert.All(
        Enum.GetValues<ErrorCode>(),
        error => Assert.True(KafkaSenders.Accept(ApiKey.WriteTxnMarkers, MarkerErrors.ForCoordinator(error))));

    [Fact]
    public void Marker_ForTheOffsetsTopicAtAFollower_IsNotLeaderOrFollower()
    {
        int leader = _cluster.Coordinator("g");

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Mark(TopicNames.ConsumerOffsets, (leader % 3) + 1));
        Assert.Equal(ErrorCode.None, Mark(TopicNames.ConsumerOffsets, leader));
    }

    [Fact]
    public void Markers_SeveralEntriesOfOneProducer_AreAllWrittenAndGetOneResult()
    {
        _cluster.WithOrders(partitions: 2);
        WriteTxnMarkersRequest request = new()
        {
            Markers = [MarkerFor(Orders.Name, 0), MarkerFor(Orders.Name, 1), MarkerFor(Orders.Name, 1)],
        };

        var results = _cluster.Call<WriteTxnMarkersResponse>(request).Markers.Single().Topics.Single().Partitions;

        Assert.Equal(
            [(0, ErrorCode.None), (1, ErrorCode.None)], results.Select(one => (one.PartitionIndex, one.ErrorCode)));
        Assert.Equal((1, 2), (_cluster.Log(1, 0).LogEndOffset, _cluster.Log(1, 1).LogEndOffset));
    }

    [Fact]
    public void Marker_TopicTakesNoRecordOfAnySize_IsWritten()
    {
        _cluster.WithOrders("max.message.bytes=0");

        Assert.Equal(ErrorCode.MessageTooLarge, _cluster.Connect().Produce().Result().ErrorCode);
        Assert.Equal(ErrorCode.None, Mark(Orders.Name, node: 1));
    }

    [Fact]
    public void Marker_RefusedOnce_DoesNotHoldBackTheNextTransaction()
    {
        _cluster.WithOrders();
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Mark(Orders.Name, node: 2));
        _cluster.Fence(1);
        Assert.Equal(ErrorCode.None, Mark(Orders.Name, node: 2));

        Assert.Equal(ErrorCode.None, Produce(sequence: 0, node: 2));
    }

    [Fact]
    public void Marker_AfterARefusedBatch_DoesNotLetTheNextBatchOvertakeIt()
    {
        _cluster.WithOrders();
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Produce(sequence: 0, node: 2));
        _cluster.Fence(1);
        Assert.Equal(ErrorCode.None, Mark(Orders.Name, node: 2));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Produce(sequence: 1, node: 2));
        Assert.Equal(ErrorCode.None, Produce(sequence: 0, node: 2));
    }

    [Theory]
    [InlineData(false, ErrorCode.None)]
    [InlineData(true, ErrorCode.TransactionAbortable)]
    public void AddPartitions_CoordinatorDoesNotKnowOneTopicYet_AnswersForTheOther(bool verifies, ErrorCode expected)
    {
        int coordinator = _cluster.WithOrders().Coordinator("tx", keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        InitProducerIdResponse producer = new();
        _cluster.AdvanceUntil(() =>
            (producer = _cluster.Call<InitProducerIdResponse>(init, coordinator, 5)).ProducerId >= 0);
        AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction transaction = new()
        {
            TransactionalId = "tx",
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            VerifyOnly = verifies,
            Topics = [new() { Name = "new", Partitions = [0] }, new() { Name = Orders.Name, Partitions = [0] }],
        };

        var response = _cluster.Call<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest { Transactions = [transaction] }, coordinator);

        Assert.Equal([ErrorCode.UnknownTopicOrPartition, expected], KafkaSenders.ErrorsOf(response));
    }

    [Fact]
    public void Verification_CoordinatorOfKafkaDidNotAttemptIt_IsRetriedByTheProducer() => Assert.True(
        ErrorCodes.IsRetriable(PartitionVerifier.ForProduce(ErrorCode.OperationNotAttempted, adds: true).Error));

    [Fact]
    public void Verification_LeaderLacksClusterAction_IsInvalidTxnStateAndLogsTheCause()
    {
        RecordingLoggers logs = new();
        ManualCluster cluster = new(
            logs,
            [
                $"authorizer.class.name={AuthorizerOptions.StandardClass}", "allow.everyone.if.no.acl.found=true",
                "0:super.users=User:ANONYMOUS",
            ]);
        int leader = (cluster.Coordinator("tx", keyType: 1) % 3) + 1;
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = Orders.Name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { BrokerIds = [leader] }],
        };
        cluster.Call<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [topic] });
        var onlyAlice = SecuredCluster.Acl(AclOperation.ClusterAction, AclResourceType.Cluster, "kafka-cluster");
        cluster.Call<CreateAclsResponse>(new CreateAclsRequest { Creations = [onlyAlice] });
        cluster.Advance(600);
        byte[] batch = Orders.Batch(
            1, new() { ProducerId = Producer, ProducerEpoch = 1, BaseSequence = 0, IsTransactional = true });

        var result = cluster.Connect(leader).Produce(batch, transactionalId: "tx").Await();

        Assert.Equal(ErrorCode.InvalidTxnState, result.Responses[0].PartitionResponses[0].ErrorCode);
        var denial = Assert.Single(logs.Entries, entry => entry.Message.Contains("for request = AddPartitionsToTxn"));
        Assert.Equal(LogLevel.Information, denial.Level);
        Assert.Contains("User:ANONYMOUS is Denied operation = CLUSTER_ACTION", denial.Message);
    }

    [Theory]
    [InlineData(1, Producer, ErrorCode.UnknownTopicOrPartition)]
    [InlineData(0, -1, ErrorCode.UnknownServerError)]
    public void Marker_WithoutAPartitionOrAProducer_IsRejected(int partition, long producerId, ErrorCode error)
    {
        WriteTxnMarkersRequest request = new() { Markers = [MarkerFor(Orders.Name, partition)] };
        request.Markers[0].ProducerId = producerId;

        Assert.Equal([error], KafkaSenders.ErrorsOf(_cluster.WithOrders().Call<WriteTxnMarkersResponse>(request)));
        Assert.Equal(0, _cluster.Log(1).LogEndOffset);
    }

    private static WriteTxnMarkersRequest.WritableTxnMarker MarkerFor(string topic, int partition) => new()
    {
        ProducerId = Producer,
        ProducerEpoch = 1,
        TransactionVersion = 2,
        Topics = [new() { Name = topic, PartitionIndexes = [partition] }],
    };

    private ErrorCode Mark(string topic, int node) => KafkaSenders.ErrorsOf(_cluster.Call<WriteTxnMarkersResponse>(
        new WriteTxnMarkersRequest { Markers = [MarkerFor(topic, 0)] }, node)).Single();

    private ErrorCode Produce(int sequence, int node)
    {
        RecordBatchOptions options = new() { ProducerId = Producer, ProducerEpoch = 1, BaseSequence = sequence };
        return _cluster.Connect(node).Produce(Orders.Batch(1, options)).Await()
            .Responses[0].PartitionResponses[0].ErrorCode;
    }
}
