using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.SharePartitions;

/// <summary>A share group reads a partition on the brokers 1 and 2, whose leader changes to 2.</summary>
public sealed class UncleanElectionTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders("min.insync.replicas=1", replicas: 2);
    private readonly Uuid _topic;
    private int _members;

    public UncleanElectionTests()
    {
        _topic = _cluster.Log(1).TopicId;
        Reset(stateEpoch: 1, startOffset: 0);
        Produce(leader: 1, count: 2);
    }

    [Theory]
    [InlineData(0, new long[] { 2, 3, 4, 5 })]
    [InlineData(1, new long[] { 0, 2, 3, 4, 5 })]
    public void Group_HasFinishedRecordsThatAreLost_GetsTheNewOnesAtTheirOffsetsOnce(long firstAccepted, long[] offsets)
    {
        _cluster.PauseReplication(2);
        _cluster.Fence(2);
        Produce(leader: 1, count: 3);
        Assert.Equal([0, 1, 2, 3, 4], Consume(leader: 1, firstAccepted));
        _cluster.Fence(1);
        _cluster.Run(() => _cluster.Nodes[2].SetOperatorFence(false));
        _cluster.AdvanceUntil(() => !_cluster.Nodes[2].Image.Cluster.Broker(2)!.IsFenced);
        ElectLeadersRequest election = new() { ElectionType = 1 };
        election.TopicPartitions = [new() { Topic = "orders", Partitions = [0] }];
        _cluster.Call<ElectLeadersResponse>(election, 2);
        _cluster.AdvanceUntil(() => _cluster.Nodes[2].Image.Topics.Partition("orders", 0)!.Leader == 2);
        _cluster.ResumeReplication(2);

        Produce(leader: 2, count: 4);

        Assert.Equal(offsets, Consume(leader: 2));
        Assert.Empty(Consume(leader: 2));
    }

    [Fact]
    public void Group_ElectionIsClean_RepeatsNothing()
    {
        Assert.Equal([0, 1], Consume(leader: 1));
        _cluster.Fence(1);

        Produce(leader: 2, count: 1);

        Assert.Equal([2], Consume(leader: 2));
    }

    [Fact]
    public void Group_IsResetBeyondTheEpochOfItsLastWrite_StaysThere()
    {
        Assert.Equal([0, 1], Consume(leader: 1));
        _cluster.Fence(1);
        Produce(leader: 2, count: 3);

        Reset(stateEpoch: 2, startOffset: 4);

        Assert.Equal([4], Consume(leader: 2));
    }

    private void Produce(int leader, int count)
    {
        for (int i = 0; i < count; i++)
        {
            _cluster.Connect(leader).Produce().Await();
        }
    }

    private void Reset(int stateEpoch, long startOffset)
    {
        InitializeShareGroupStateRequest request = new() { GroupId = "g", Topics = [new() { TopicId = _topic }] };
        request.Topics[0].Partitions.Add(new() { StateEpoch = stateEpoch, StartOffset = startOffset });
        int coordinator = _cluster.Coordinator($"g:{_topic}:0", keyType: 2);
        Assert.Equal(
            [ErrorCode.None],
            KafkaSenders.ErrorsOf(_cluster.Call<InitializeShareGroupStateResponse>(request, coordinator)));
    }

    /// <summary>Returns the offsets that a new member gets. It accepts them from an offset on, and leaves.</summary>
    private long[] Consume(int leader, long firstAccepted = 0)
    {
        (ManualConnection member, string id) = (_cluster.Connect(leader), $"m{_members++}");
        ShareFetchRequest fetch = new() { GroupId = "g", MemberId = id, MaxWaitMs = 5000, MinBytes = 1 };
        (fetch.MaxRecords, fetch.BatchSize) = (10, 10);
        fetch.Topics.Add(new() { TopicId = _topic, Partitions = [new()] });
        long[] offsets =
        [
            .. from topic in member.Send<ShareFetchResponse>(fetch).Await().Responses
               from range in topic.Partitions.SelectMany(partition => partition.AcquiredRecords)
               from index in Enumerable.Range(0, (int)(range.LastOffset - range.FirstOffset + 1))
               select range.FirstOffset + index,
        ];
        ShareAcknowledgeRequest accept = new() { GroupId = "g", MemberId = id, ShareSessionEpoch = 1 };
        accept.Topics.Add(new() { TopicId = _topic, Partitions = [new()] });
        accept.Topics[0].Partitions[0].AcknowledgementBatches.AddRange(offsets.Where(it => it >= firstAccepted).Select(
            it => new ShareAcknowledgeRequest.AcknowledgementBatch
            {
                FirstOffset = it,
                LastOffset = it,
                AcknowledgeTypes = [(sbyte)AcknowledgeType.Accept],
            }));
        member.Send<ShareAcknowledgeResponse>(accept).Await();
        member.Close();
        _cluster.Advance(1000);
        return offsets;
    }
}
