using KRaftSharp.Broker.Replication.Throttling;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>The selection and the rate of throttled replicas (KIP-73).</summary>
public sealed class ReplicationThrottleTests
{
    private readonly ReplicationThrottle _throttle = new ReplicationThrottles(2, QuotaWindows.Default).Leader;
    private MetadataImage _image = MetadataImage.Empty;

    [Fact]
    public void Replicas_AreThoseOfThisBroker()
    {
        Set(ConfigResource.Topic("t"), "leader.replication.throttled.replicas", "0:2,1:1,2:2");
        Set(ConfigResource.Topic("u"), "leader.replication.throttled.replicas", "*");
        Set(ConfigResource.Topic("v"), "follower.replication.throttled.replicas", "*");

        Assert.True(_throttle.Covers(new TopicPartition("t", 0)));
        Assert.False(_throttle.Covers(new TopicPartition("t", 1)));
        Assert.True(_throttle.Covers(new TopicPartition("t", 2)));
        Assert.True(_throttle.Covers(new TopicPartition("u", 7)));
        Assert.False(_throttle.Covers(new TopicPartition("v", 0)));
        Set(ConfigResource.Topic("u"), "leader.replication.throttled.replicas", null);
        Assert.False(_throttle.Covers(new TopicPartition("u", 7)));
        Assert.True(_throttle.Covers(new TopicPartition("t", 0)));
    }

    [Fact]
    public void Rate_OfThisBrokerCountsBeforeThatOfAll_AndChangesCountAtOnce()
    {
        _throttle.Record(5_000, 1_000);
        Assert.False(_throttle.IsExceeded(1_000));
        Set(ConfigResource.DefaultBroker, "leader.replication.throttled.rate", "1000");
        Assert.True(_throttle.IsExceeded(1_000));
        Set(ConfigResource.Broker(2), "leader.replication.throttled.rate", "5000");
        Assert.False(_throttle.IsExceeded(1_000));
        Set(ConfigResource.Broker(2), "leader.replication.throttled.rate", null);
        Assert.True(_throttle.IsExceeded(2_000));
        Assert.False(_throttle.IsExceeded(6_000));
    }

    [Fact]
    public void Share_GrowsWithThePauseBetweenResponses_AndIsZeroAboveTheRate()
    {
        Set(ConfigResource.Broker(2), "leader.replication.throttled.rate", "1000000");
        _throttle.Record(_throttle.TakeShare(100, out _), 100);

        Assert.Equal(1_000, _throttle.TakeShare(101, out _));
        Assert.Equal(31_000, _throttle.TakeShare(131, out _));
        _throttle.Record(20_000_000, 131);
        Assert.Equal(0, _throttle.TakeShare(140, out long? pauseMs));
        Assert.Null(pauseMs);
    }

    [Fact]
    public void Share_AfterABatchThatWasLarger_IsZeroUntilItIsPaidOffOrFor20Ms()
    {
        Set(ConfigResource.Broker(2), "leader.replication.throttled.rate", "1000000");
        _throttle.Record(_throttle.TakeShare(100, out _) + 5_000, 100);

        Assert.Equal((0, 3L), (_throttle.TakeShare(102, out long? pauseMs), pauseMs));
        Assert.Equal((2_000, null), (_throttle.TakeShare(107, out pauseMs), pauseMs));
        _throttle.Record(500_000, 107);
        Assert.Equal((0, 20L), (_throttle.TakeShare(107, out pauseMs), pauseMs));
    }

    [Fact]
    public void NewReplica_WithoutOtherTraffic_IsCopiedEvenlyAtTheRate()
    {
        ManualCluster cluster = new("replica.fetch.max.bytes=10000");
        StartThrottledMove(cluster);
        cluster.AdvanceUntil(() => cluster.Nodes[2].Replicas!.Get(new(Orders.Name, 0))?.Log.LogEndOffset > 0);
        long before = cluster.Log(2).LogEndOffset;

        cluster.Advance(300);

        Assert.InRange(cluster.Log(2).LogEndOffset - before, 27, 33);
    }

    /// <summary>A caller that checks before each chunk exceeds the rate by at most one chunk.</summary>
    [Fact]
    public void Pieces_HeldBackWhileItIsExceeded_KeepToTheRate()
    {
        const int Rate = 10_000;
        const int Piece = 3_000;
        Set(ConfigResource.Broker(2), "leader.replication.throttled.rate", "10000");
        (long moved, long startMs) = (0, 1_000);
        for (long nowMs = startMs; nowMs < startMs + 60_000; nowMs += 100)
        {
            if (!_throttle.IsExceeded(nowMs))
            {
                _throttle.Record(Piece, nowMs);
                moved += Piece;
            }
        }

        Assert.InRange(moved, 0.8 * 60 * Rate, (60 * Rate * 1.1) + Rate + Piece);
    }

    /// <summary>Copies 200 records of partition 0 to broker 2, which is in sync for the empty partition 1.</summary>
    private static void StartThrottledMove(ManualCluster cluster)
    {
        cluster.WithOrders("leader.replication.throttled.replicas=*", partitions: 2, replicas: 1);
        cluster.AddReplica(partition: 1);
        cluster.Advance(2500);
        ManualConnection producer = cluster.Connect();
        for (int i = 0; i < 200; i++)
        {
            producer.Produce(Orders.Batch(10_000)).Result();
        }

        cluster.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Broker,
                    ResourceName = "1",
                    Configs = [new() { Name = "leader.replication.throttled.rate", Value = "1000000" }],
                },
            ],
        });
        cluster.AddReplica(partition: 0);
    }

    private void Set(ConfigResource resource, string key, string? value)
    {
        MetadataDelta delta = new(_image);
        delta.Replay(new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Name = key,
            Value = value,
        });
        _image = delta.Apply(default, 0);
        _throttle.Update(delta, _image);
    }
}
