using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

/// <summary>A new producer's second batch must not pass its rejected first one (KAFKA-15591).</summary>
public sealed class FirstBatchTests
{
    private readonly ManualCluster _cluster = new();

    [Fact]
    public void SecondBatch_FirstCameBeforeTheTopic_WaitsForIt()
    {
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Send(sequence: 0));
        _cluster.WithOrders();

        AssertOnlyInOrder(node: 1, ErrorCode.UnknownTopicOrPartition);
    }

    [Fact]
    public void SecondBatch_FirstCameBeforeTheTopicId_WaitsForIt()
    {
        _cluster.PauseReplication(1, isMetadata: true);
        _cluster.Advance(600);
        CreateTopicsRequest.CreatableTopic topic =
            new() { Name = Orders.Name, NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { PartitionIndex = 0, BrokerIds = [1] });
        Uuid id = _cluster.Call<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = Orders.TimeoutMs, Topics = [topic] }, node: 2).Topics[0].TopicId;
        ProduceRequest early = new() { Acks = Orders.AcksAll, TimeoutMs = Orders.TimeoutMs };
        early.TopicData.Add(new() { TopicId = id, PartitionData = [new() { Records = Batch(0) }] });
        Assert.Equal(ErrorCode.UnknownTopicId, _cluster.Connect().Send<ProduceResponse>(early, 13).Result().ErrorCode);
        _cluster.ResumeReplication(1, isMetadata: true);
        _cluster.Advance(1000);

        AssertOnlyInOrder(node: 1, ErrorCode.UnknownTopicId);
    }

    [Fact]
    public void SecondBatch_FirstCameBeforeTheLeadership_WaitsForIt()
    {
        _cluster.WithOrders().Connect().Produce();
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(sequence: 0, node: 2));
        _cluster.Fence(1);
        _cluster.Advance(1000);

        AssertOnlyInOrder(node: 2, ErrorCode.NotLeaderOrFollower);
    }

    [Fact]
    public void SecondBatch_FirstLackedReplicas_WaitsForIt()
    {
        _cluster.WithOrders("min.insync.replicas=3").Fence(3);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(sequence: 0));
        _cluster.Run(() => _cluster.Nodes[3].SetOperatorFence(false));
        _cluster.Advance(5000);

        AssertOnlyInOrder(node: 1, ErrorCode.NotEnoughReplicas);
    }

    [Fact]
    public void SecondBatch_FirstWasWrittenByTheOldLeader_IsAppended()
    {
        _cluster.WithOrders();
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(sequence: 0, node: 2));
        Assert.Equal(ErrorCode.None, Send(sequence: 0));
        _cluster.Fence(1);
        _cluster.Advance(1000);

        Assert.Equal(ErrorCode.None, Send(sequence: 1, node: 2));
    }

    [Fact]
    public void SecondBatch_FirstWasDeletedBeforeThePartitionMovedHere_IsAppended()
    {
        _cluster.WithOrders(replicas: 1);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(sequence: 0, node: 2));
        Assert.Equal(ErrorCode.None, Send(sequence: 0));
        DeleteRecordsRequest deletion = new() { TimeoutMs = Orders.TimeoutMs };
        deletion.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { Offset = 1 }] });
        _cluster.Call<DeleteRecordsResponse>(deletion);
        _cluster.Advance(10_000);
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = Orders.TimeoutMs };
        move.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { Replicas = [2] }] });
        _cluster.Call<AlterPartitionReassignmentsResponse>(move);
        _cluster.Advance(10_000);

        Assert.Equal(ErrorCode.None, Send(sequence: 1, node: 2));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 121_000)]
    public void UnknownProducer_InAnotherEpochOrMuchLater_MayBeginAtAnySequence(short epoch, int laterMs)
    {
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Send(sequence: 0));
        _cluster.WithOrders(replicas: 1).Advance(laterMs);

        Assert.Equal(ErrorCode.None, _cluster.Connect().Produce(Batch(5, epoch)).Await().Responses[0]
            .PartitionResponses[0].ErrorCode);
    }

    private static byte[] Batch(int sequence, short epoch = 0) =>
        Orders.Batch(1, new() { ProducerId = 7, ProducerEpoch = epoch, BaseSequence = sequence });

    private void AssertOnlyInOrder(int node, ErrorCode ofTheFirst)
    {
        ErrorCode[] results = [Send(1, node), Send(1, node), Send(0, node), Send(1, node)];

        Assert.Equal([ofTheFirst, ErrorCode.OutOfOrderSequenceNumber, ErrorCode.None, ErrorCode.None], results);
    }

    private ErrorCode Send(int sequence, int node = 1) =>
        _cluster.Connect(node).Produce(Batch(sequence)).Await().Responses[0].PartitionResponses[0].ErrorCode;
}
