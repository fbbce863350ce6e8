using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Reading;

/// <summary>Readers of old records beside live traffic. Partition 0 has a backlog, and only on broker 1.</summary>
public sealed class BacklogTests
{
    private const int Batches = 20;
    private const int ValueBytes = 1000;

    private readonly Queue<Action> _diskReads = new();
    private readonly ManualCluster _cluster;

    public BacklogTests()
    {
        _cluster = new ManualCluster(NullLoggerFactory.Instance, [], Offload).WithOrders(partitions: 2, replicas: 1);
        _cluster.AddReplica(partition: 1);
        for (int i = 0; i < Batches; i++)
        {
            _cluster.Connect().Produce(Orders.Batch(ValueBytes)).Result();
        }

        _cluster.Advance(2500);
    }

    [Fact]
    public void Consumer_OfOldRecords_ReadsOnAnotherThread_AndStillHasItsDeadline()
    {
        Assert.Equal(Batches, _cluster.Connect().Fetch(Orders.From(0)).Result().Offsets().Count);
        Age();
        FetchRequest request = Orders.From(0);
        request.MinBytes = 50_000;

        Pending<FetchResponse> fetch = _cluster.Connect().Fetch(request);
        _cluster.Run(_diskReads.Dequeue());
        _cluster.Advance(request.MaxWaitMs + 50);
        Assert.Null(fetch.Response);
        _cluster.Run(_diskReads.Dequeue());

        Assert.Equal(Batches, fetch.Result().Offsets().Count);
    }

    [Fact]
    public void NewReplica_WhileItsReadWaits_AndJustAfterItJoins_DelaysNoProducer()
    {
        StartCopy();
        Assert.Equal(ErrorCode.None, _cluster.Connect().Produce(partition: 1).Result().ErrorCode);
        Assert.Equal((0, 1), (_cluster.Log(2).LogEndOffset, _cluster.Log(2, partition: 1).LogEndOffset));

        _cluster.Run(_diskReads.Dequeue());
        _cluster.AdvanceUntil(() => _cluster.Nodes[2].Replicas!.Get(new(Orders.Name, 0))!.View.Isr.Count == 2);
        Pending<ProduceResponse> produce = _cluster.Connect().Produce();
        _cluster.Advance(50);

        Assert.Equal(Batches, produce.Result().BaseOffset);
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(8, false)]
    public void Follower_WithABacklog_IsAwaitedUnlessItHasRestarted(long brokerEpoch, bool isAwaited)
    {
        ReplicaProgress follower = new(2);
        FollowerFetch fetch = new() { BrokerEpoch = 7, FetchOffset = 10 };
        follower.TryUpdate(fetch, leaderEndOffset: 10);

        follower.TryUpdate(fetch with { BrokerEpoch = brokerEpoch, TimeMs = 5000 }, leaderEndOffset: 9000);

        Assert.Equal(isAwaited, follower.IsCaughtUp(9000, nowMs: 5000, lagTimeMaxMs: 30_000));
    }

    [Fact]
    public void NewReplica_TopicIsDeletedWhileItsReadWaits_EndsWithoutAnError()
    {
        StartCopy();

        _cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { TimeoutMs = Orders.TimeoutMs, Topics = [new() { Name = Orders.Name }] });

        Assert.Null(_cluster.Nodes[1].Replicas!.Get(new(Orders.Name, 0)));
        Assert.Null(Record.Exception(() => _cluster.Run(_diskReads.Dequeue())));
    }

    [Theory]
    [InlineData(0, 0, 12)]
    [InlineData(1, 1, 3)]
    [InlineData(Batches, 9, 3)]
    public void FollowerWithOneFetcher_GetsLiveRecordsFirst_AndAShareOfItsBacklog(int written, int live, int old)
    {
        _cluster.PauseReplication(2);
        _cluster.AddReplica(partition: 0);
        for (int i = 0; i < written; i++)
        {
            _cluster.Connect().Produce(Orders.Batch(ValueBytes), acks: 0, partition: 1);
        }

        FetchRequest request = Orders.From(0, 0);
        (request.ReplicaId, request.MaxBytes) = (2, 12 * Orders.Batch(ValueBytes).Length);

        Assert.Equal(
            [(1, live), (0, old)],
            _cluster.Connect().Fetch(request).Await().Responses.Single().Partitions
                .Select(part => (part.PartitionIndex, part.Offsets().Count)));
    }

    [Theory]
    [InlineData(0, 100_000, true)]
    [InlineData(Batches, 1500, true)]
    [InlineData(Batches, 100_000, false)]
    public void MinBytes_ReadEndsWithItsSegmentOrLimit_DoesNotWait(long offset, int maxBytes, bool isAtOnce)
    {
        _cluster.Run(_cluster.Log(1).Roll);
        _cluster.Connect().Produce(Orders.Batch(ValueBytes)).Result();
        _cluster.Connect().Produce(Orders.Batch(ValueBytes)).Result();
        FetchRequest request = Orders.From(offset);
        (request.MinBytes, request.Topics[0].Partitions[0].PartitionMaxBytes) = (50_000, maxBytes);

        Assert.Equal(isAtOnce, _cluster.Connect().Fetch(request).Response is not null);
    }

    private void Age() => _cluster.Advance(30_000);

    private void StartCopy()
    {
        Age();
        _cluster.AddReplica(partition: 0);
        _cluster.AdvanceUntil(() => _diskReads.Count > 0);
        _cluster.Advance(2500);
    }

    private void Offload(Action work)
    {
        if (work.Target is FetchOperation)
        {
            _diskReads.Enqueue(work);
        }
        else
        {
            work();
        }
    }
}
