using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

/// <summary>The APIs that inspect and change groups.</summary>
public sealed class GroupApiTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();

    [Fact]
    public void DescribeGroupsAndListGroups_GroupWithOnlyOffsets_IsEmptyAndClassic()
    {
        Commit(5);

        var described = Call<DescribeGroupsResponse>(new DescribeGroupsRequest { Groups = ["g", "other"] }).Groups;
        var listed = Call<ListGroupsResponse>(new ListGroupsRequest()).Groups.Single();

        Assert.Equal(("Empty", ErrorCode.GroupIdNotFound), (described[0].GroupState, described[1].ErrorCode));
        Assert.Equal(("g", "classic"), (listed.GroupId, listed.GroupType));
        Assert.Empty(Call<ListGroupsResponse>(new ListGroupsRequest { StatesFilter = ["Stable"] }).Groups);
    }

    [Fact]
    public void ConsumerGroupHeartbeat_RegexWithManyDifferentCharacters_IsRejected()
    {
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = "g",
            MemberId = "m",
            RebalanceTimeoutMs = 1000,
            TopicPartitions = [],
            SubscribedTopicRegex = string.Concat(Enumerable.Range(0x4E00, 100).Select(code => (char)code)),
        };

        Assert.Equal(ErrorCode.InvalidRegularExpression, Call<ConsumerGroupHeartbeatResponse>(request).ErrorCode);
    }

    [Fact]
    public void OffsetDelete_GroupWithoutMembers_RemovesTheOffset()
    {
        Commit(5);
        Assert.Equal(5, Committed());

        Assert.Equal(ErrorCode.None, DeleteOffset());
        Assert.Equal(-1, Committed());
    }

    [Fact]
    public void OffsetDelete_MemberIsSubscribed_IsRejected()
    {
        Commit(5);
        Join();

        Assert.Equal(ErrorCode.GroupSubscribedToTopic, DeleteOffset());
        Assert.Equal(5, Committed());
    }

    [Fact]
    public void ConsumerGroup_IsFoundByConsumerGroupDescribeButNotByStreamsGroupDescribe()
    {
        Join();

        var consumer = Call<ConsumerGroupDescribeResponse>(new ConsumerGroupDescribeRequest { GroupIds = ["g"] });
        var streams = Call<StreamsGroupDescribeResponse>(new StreamsGroupDescribeRequest { GroupIds = ["g"] });

        Assert.Equal("member", consumer.Groups[0].Members.Single().MemberId);
        Assert.Equal(ErrorCode.GroupIdNotFound, streams.Groups[0].ErrorCode);
    }

    [Fact]
    public void ShareGroupOffsets_AlteredThenDeleted_AreDescribedAccordingly()
    {
        DescribeShareGroupOffsetsRequest describe = new() { Groups = [new() { GroupId = "g", Topics = null }] };
        Call<AlterShareGroupOffsetsResponse>(new AlterShareGroupOffsetsRequest
        {
            GroupId = "g",
            Topics = [new() { TopicName = Orders.Name, Partitions = [new() { StartOffset = 5 }] }],
        });
        var altered = Call<DescribeShareGroupOffsetsResponse>(describe).Groups[0];
        Assert.Equal(5, altered.Topics[0].Partitions[0].StartOffset);
        var group = Call<ShareGroupDescribeResponse>(new ShareGroupDescribeRequest { GroupIds = ["g"] }).Groups[0];
        Assert.Equal((2, 2), (group.GroupEpoch, group.AssignmentEpoch));

        Call<DeleteShareGroupOffsetsResponse>(
            new DeleteShareGroupOffsetsRequest { GroupId = "g", Topics = [new() { TopicName = Orders.Name }] });
        Assert.Empty(Call<DescribeShareGroupOffsetsResponse>(describe).Groups[0].Topics);
    }

    private T Call<T>(IApiMessage request, short? version = null)
        where T : class, IApiMessage => _cluster.Call<T>(request, _cluster.Coordinator("g"), version);

    private void Join() => Call<ConsumerGroupHeartbeatResponse>(new ConsumerGroupHeartbeatRequest
    {
        GroupId = "g",
        MemberId = "member",
        RebalanceTimeoutMs = Orders.TimeoutMs,
        SubscribedTopicNames = [Orders.Name],
        TopicPartitions = [],
    });

    private void Commit(long offset)
    {
        OffsetCommitRequest request = new() { GroupId = "g" };
        request.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = offset }] });
        Call<OffsetCommitResponse>(request, 9);
    }

    private long Committed() => Call<OffsetFetchResponse>(
        new OffsetFetchRequest { GroupId = "g", Topics = [new() { Name = Orders.Name, PartitionIndexes = [0] }] }, 7)
        .Topics[0].Partitions[0].CommittedOffset;

    private ErrorCode DeleteOffset() => Call<OffsetDeleteResponse>(
        new OffsetDeleteRequest { GroupId = "g", Topics = [new() { Name = Orders.Name, Partitions = [new()] }] })
        .Topics[0].Partitions[0].ErrorCode;
}
