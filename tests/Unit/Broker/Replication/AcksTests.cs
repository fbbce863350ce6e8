using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>The acknowledgement rules of Produce, on three replicas with min.insync.replicas=2.</summary>
public sealed class AcksTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders("min.insync.replicas=2");

    [Fact]
    public void AcksAll_OneInSyncFollowerLags_WaitsForIt()
    {
        _cluster.PauseReplication(3);
        var produce = _cluster.Connect().Produce(acks: Orders.AcksAll);
        _cluster.Advance(1000);
        Assert.Null(produce.Response);

        _cluster.ResumeReplication(3);
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
    }

    [Fact]
    public void AcksAll_WaitingForAFollower_HoldsNoReceiveBuffer()
    {
        _cluster.PauseReplication(3);
        ManualConnection connection = _cluster.Connect();
        var produce = connection.Produce();
        Assert.Null(produce.Response);
        Assert.Equal(0, connection.HeldFrames);

        _cluster.ResumeReplication(3);
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
    }

    [Fact]
    public void Produce_PartitionIsBusy_HoldsItsBufferUntilItIsWritten()
    {
        ManualConnection connection = _cluster.Connect();
        Pending<ProduceResponse>? produce = null;
        _cluster.Nodes[1].Replicas!.Partitions.Single().Post(() =>
        {
            produce = connection.Produce();
            Assert.Equal(1, connection.HeldFrames);
        });
        _cluster.Advance(20);

        Assert.Equal((ErrorCode.None, 0), (produce!.Result().ErrorCode, connection.HeldFrames));
    }

    [Fact]
    public void AcksAll_ReplicatedTogether_ShareOneSend()
    {
        _cluster.PauseReplication(3);
        _cluster.Connect().Produce();
        ManualConnection connection = _cluster.Connect();
        var produces = Enumerable.Range(0, 3).Select(_ => connection.Produce()).ToList();
        _cluster.ResumeReplication(3);

        Assert.Equal([1, 2, 3], produces.Select(produce => produce.Result().BaseOffset));
        Assert.Equal(1, connection.Flushes);
    }

    [Fact]
    public void AcksAll_TimeoutPasses_FailsButKeepsTheRecord()
    {
        _cluster.PauseReplication(3);
        var produce = _cluster.Connect().Produce(acks: Orders.AcksAll);
        _cluster.Advance(Orders.TimeoutMs + 100);

        Assert.Equal(ErrorCode.RequestTimedOut, produce.Result().ErrorCode);
        Assert.Equal(1, _cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void AcksAll_LeaderChangesWhileWaiting_IsNotLeaderOrFollower()
    {
        _cluster.PauseReplication(3);
        var produce = _cluster.Connect().Produce(acks: Orders.AcksAll);
        _cluster.Fence(1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, produce.Result().ErrorCode);
    }

    [Fact]
    public void AcksAll_FollowerLearnsOfTheNewLeaderFirst_IsAcknowledgedSoon()
    {
        _cluster.PauseReplication(2, isMetadata: true);
        _cluster.Run(() => _cluster.Nodes[1].SetOperatorFence(true));
        _cluster.AdvanceUntil(() => _cluster.Nodes[3].Image.Cluster.Broker(1)!.IsFenced);
        _cluster.ResumeReplication(2, isMetadata: true);
        var produce = _cluster.Connect(2).Produce(acks: Orders.AcksAll);
        _cluster.Advance(20);

        Assert.NotNull(produce.Response);
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
    }

    [Fact]
    public void AcksOne_FollowerLagsBeyondTheRequestsTimeout_WaitsForIt()
    {
        _cluster.PauseReplication(3);
        var produce = _cluster.Connect().Produce(acks: 1);
        _cluster.Advance(Orders.TimeoutMs + 100);
        Assert.Null(produce.Response);

        _cluster.ResumeReplication(3);
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
    }

    [Fact]
    public void AcksOne_BelowTheMinimum_WaitsForTheRemainingFollower()
    {
        ManualCluster cluster = new ManualCluster().WithOrders("min.insync.replicas=3");
        cluster.Fence(3);
        cluster.PauseReplication(2);
        var produce = cluster.Connect().Produce(acks: 1);
        cluster.Advance(1000);
        Assert.Null(produce.Response);

        cluster.ResumeReplication(2);
        Assert.Equal((ErrorCode.None, 0), (produce.Result().ErrorCode, cluster.Log(1).HighWatermark));
    }

    [Theory]
    [InlineData(1, -1)]
    [InlineData(Orders.AcksAll, 2)]
    public void Leader_StopsBelowTheMinimum_IsSucceededOnlyByAReplicaWithAllAcknowledgedRecords(short acks, int next)
    {
        _cluster.Fence(3);
        _cluster.Fence(2);
        _cluster.Connect().Produce(acks: acks).Await();
        _cluster.Fence(1);

        _cluster.Run(() => _cluster.Nodes[2].SetOperatorFence(false));
        _cluster.AdvanceUntil(() => !_cluster.Nodes[2].Image.Cluster.Broker(2)!.IsFenced);

        Assert.Equal(next, _cluster.Nodes[2].Image.Topics.Partition(Orders.Name, 0)!.Leader);
    }

    [Fact]
    public void AcksOne_LeaderOnlyBelowTheMinimum_LeavesTheFollowerEligible()
    {
        ManualCluster cluster = new ManualCluster("kraftsharp.acks.leader.only=true")
            .WithOrders("min.insync.replicas=2");
        cluster.Fence(3);
        cluster.Fence(2);

        cluster.Connect().Produce(acks: 1).Await();
        cluster.Advance(1000);

        Assert.Equal([2], cluster.Nodes[1].Image.Topics.Partition(Orders.Name, 0)!.Elr);
    }

    [Theory]
    [InlineData("kraftsharp.acks.leader.only=false", "kraftsharp.acks.leader.only=true", true)]
    [InlineData("kraftsharp.acks.leader.only=true", "min.insync.replicas=2", true)]
    [InlineData("kraftsharp.acks.leader.only=true", "kraftsharp.acks.leader.only=false", false)]
    public void AcksOne_LeaderOnlyOnTheTopicOrElseTheBroker_WaitsForNoFollower(
        string ofBroker, string ofTopic, bool isAcknowledged)
    {
        ManualCluster cluster = new ManualCluster(ofBroker).WithOrders(ofTopic);
        cluster.PauseReplication(3);

        Assert.Equal(isAcknowledged, cluster.Connect().Produce(acks: 1).Response is not null);
        Assert.Null(cluster.Connect().Produce(acks: Orders.AcksAll).Response);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void AcksZero_GetsNoResponse_AndAnErrorClosesTheConnection(int broker, bool isClosed)
    {
        ManualConnection connection = _cluster.Connect(broker);

        Assert.Null(connection.Produce(acks: 0).Response);
        Assert.Equal(isClosed, connection.IsClosed);
        Assert.Equal(isClosed ? 0 : 1, _cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void Acks_OtherValue_IsInvalidRequiredAcks()
    {
        Assert.Equal(ErrorCode.InvalidRequiredAcks, _cluster.Connect().Produce(acks: 2).Result().ErrorCode);
        Assert.Equal(0, _cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void MinInsyncReplicas_IsrIsSmaller_RejectsOnlyAcksAll()
    {
        _cluster.Fence(3);
        Assert.Equal(ErrorCode.None, _cluster.Connect().Produce().Result().ErrorCode);

        _cluster.Fence(2);
        Assert.Equal(ErrorCode.NotEnoughReplicas, _cluster.Connect().Produce().Result().ErrorCode);
        Assert.Equal(1, _cluster.Connect().Produce(acks: 1).Result().BaseOffset);
        Assert.Equal(1, _cluster.Log(1).HighWatermark); // KIP-966: it stands still below the minimum.
    }

    [Fact]
    public void MinInsyncReplicas_AboveTheReplicationFactor_IsCapped()
    {
        ManualCluster cluster = new ManualCluster().WithOrders("min.insync.replicas=2", replicas: 1);

        Assert.Equal(ErrorCode.None, cluster.Connect().Produce().Result().ErrorCode);
    }

    [Fact]
    public void Isr_FollowerLagsTooLong_ShrinksAndExpandsAgain()
    {
        _cluster.PauseReplication(3);
        _cluster.Connect().Produce(acks: 1);
        _cluster.AdvanceUntil(() => _cluster.Log(1).HighWatermark == 1);
        Assert.Equal([1, 2], Isr());

        _cluster.ResumeReplication(3);
        _cluster.Advance(1000);
        Assert.Equal([1, 2, 3], Isr());
    }

    private IReadOnlyList<int> Isr() => _cluster.Nodes[1].Replicas!.Partitions[0].View.Isr;
}
