using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.SharePartitions;

/// <summary>The only member of a share group leaves while the dead letter of its record waits for a flush.</summary>
public sealed class DeadLetterOnceTests
{
    private const string Queue = "dlq.orders";

    private readonly ManualCluster _cluster = new ManualCluster("group.share.delivery.count.limit=2").WithOrders();
    private readonly TaskCompletionSource _flush = new();
    private readonly Uuid _topic;

    public DeadLetterOnceTests()
    {
        _topic = _cluster.Log(1).TopicId;
        CreateTopicsRequest.CreatableTopic queue = new() { Name = Queue, NumPartitions = -1, ReplicationFactor = -1 };
        queue.Assignments.Add(new() { BrokerIds = [2] });
        queue.Configs.Add(new() { Name = "errors.deadletterqueue.group.enable", Value = "true" });
        queue.Configs.Add(new() { Name = "flush.messages", Value = "1" });
        _cluster.Call<CreateTopicsResponse>(new CreateTopicsRequest { TimeoutMs = 1000, Topics = [queue] });
        AlterConfigsRequest.AlterConfigsResource group = new()
        {
            ResourceType = (sbyte)ConfigResourceType.Group,
            ResourceName = "g",
            Configs = [new() { Name = "errors.deadletterqueue.topic.name", Value = Queue }],
        };
        var altered = _cluster.Call<AlterConfigsResponse>(new AlterConfigsRequest { Resources = [group] });
        Assert.Null(altered.Responses[0].ErrorMessage);
        InitializeState();
        _cluster.Connect().Produce().Await();
        _cluster.Disks[2].OnFlush = path =>
            path.Contains(Queue, StringComparison.Ordinal) ? _flush.Task : Task.CompletedTask;
    }

    private long DeadLetters => _cluster.Nodes[2].Replicas!.Get(new TopicPartition(Queue, 0))!.Log.LogEndOffset;

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void DeadLetter_NextMemberLoadsThePartition_IsWrittenOnce(bool isRejected, bool joinsBeforeTheFlush)
    {
        if (isRejected)
        {
            RejectAndLeave();
        }
        else
        {
            Assert.Equal([0], FetchAndCrash("a"));
            Assert.Equal([0], FetchAndCrash("b"));
        }

        _cluster.AdvanceUntil(() => DeadLetters == 1);
        Assert.Empty(joinsBeforeTheFlush ? FetchAndCrash("c") : []);
        _cluster.Run(_flush.SetResult);
        _cluster.Connect().Produce().Await();

        Assert.Equal([1], Fetch(_cluster.Connect(), "d"));
        _cluster.Advance(1000);
        Assert.Equal(1, DeadLetters);
    }

    [Fact]
    public void NextMember_DeadLetterIsSlow_GetsOtherRecordsMeanwhile()
    {
        RejectAndLeave();
        _cluster.Connect().Produce().Await();

        Assert.Equal([1], Fetch(_cluster.Connect(), "b"));
    }

    [Fact]
    public void DeadLetter_LeaderChangesLongAfterTheLastMemberLeft_IsNotWrittenAgain()
    {
        RejectAndLeave();
        _cluster.Run(_flush.SetResult);
        _cluster.Advance(1000);
        _cluster.Fence(1);

        Assert.Empty(Fetch(_cluster.Connect(2), "b"));
        _cluster.Advance(1000);
        Assert.Equal(1, DeadLetters);
    }

    [Fact]
    public void NewGroupOfTheSameName_DeadLetterOfTheOldOneEndsLate_GetsAllRecords()
    {
        RejectAndLeave();
        CallCoordinator<DeleteShareGroupStateResponse>(new DeleteShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = _topic, Partitions = [new()] }],
        });
        InitializeState();
        _cluster.Run(_flush.SetResult);
        _cluster.Advance(1000);

        Assert.Equal([0], Fetch(_cluster.Connect(), "b"));
    }

    private void InitializeState() => CallCoordinator<InitializeShareGroupStateResponse>(
        new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = _topic, Partitions = [new() { StateEpoch = 1, StartOffset = 0 }] }],
        });

    private void CallCoordinator<T>(IApiMessage request)
        where T : class, IApiMessage => Assert.Equal(
        [ErrorCode.None],
        KafkaSenders.ErrorsOf(_cluster.Call<T>(request, _cluster.Coordinator($"g:{_topic}:0", keyType: 2))));

    private void RejectAndLeave()
    {
        ManualConnection member = _cluster.Connect();
        Assert.Equal([0], Fetch(member, "a"));
        Reject(member, "a");
        member.Close();
    }

    private long[] FetchAndCrash(string memberId)
    {
        ManualConnection member = _cluster.Connect();
        long[] acquired = Fetch(member, memberId);
        member.Close();
        return acquired;
    }

    private long[] Fetch(ManualConnection connection, string memberId)
    {
        ShareFetchResponse response = connection.Send<ShareFetchResponse>(new ShareFetchRequest
        {
            GroupId = "g",
            MemberId = memberId,
            MaxWaitMs = 500,
            MinBytes = 1,
            MaxRecords = 10,
            BatchSize = 10,
            Topics = [new() { TopicId = _topic, Partitions = [new()] }],
        }).Await();
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return
        [
            .. response.Responses.SelectMany(topic => topic.Partitions)
                .SelectMany(partition => partition.AcquiredRecords, (_, range) => range.FirstOffset),
        ];
    }

    private void Reject(ManualConnection connection, string memberId)
    {
        ShareAcknowledgeRequest request = new() { GroupId = "g", MemberId = memberId, ShareSessionEpoch = 1 };
        request.Topics.Add(new() { TopicId = _topic, Partitions = [new()] });
        request.Topics[0].Partitions[0].AcknowledgementBatches.Add(
            new() { AcknowledgeTypes = [(sbyte)AcknowledgeType.Reject] });
        connection.Send<ShareAcknowledgeResponse>(request).Await();
    }
}
