using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Watching;

/// <summary>Each type of group tells its members and its rebalances.</summary>
public sealed class GroupStoryTests
{
    private const string Id = "billing";

    private readonly ManualCluster _cluster = new ManualCluster(
        "group.initial.rebalance.delay.ms=0", "group.consumer.assignment.interval.ms=0",
        "group.share.assignment.interval.ms=0", "group.streams.assignment.interval.ms=0",
        "group.streams.initial.rebalance.delay.ms=0").WithOrders(partitions: 2);

    private readonly int _node;

    public GroupStoryTests() => _node = _cluster.Coordinator(Id);

    private List<NodeEvent> Rebalances => _cluster.Events(EventKinds.Rebalance);

    [Fact]
    public void Classic_AMemberIsSlowToRejoin_IsNamedWhileAndAfterwards()
    {
        ManualConnection one = _cluster.As("one", _node), two = _cluster.As("two", _node, "User:bob");
        JoinGroupResponse first = Join(one).Await();
        Sync(one, first);
        Pending<JoinGroupResponse> waiting = Join(two, reason: "need to re-join");
        _cluster.Advance(20_000);
        Assert.Equal("has been rebalancing for 15 s, and waits for one", Rebalances[^1].What);

        Sync(one, Join(one, first.MemberId).Await());

        Assert.Equal(ErrorCode.None, waiting.Await().ErrorCode);
        Assert.Matches(
            @"^group billing: rebalanced to 2 members in 20(\.\d)? s, 20 s of it for one: two joined "
            + @"\(reason: ""need to re-join""\) \[client 'two' of User:bob at 127.0.0.1]$",
            Rebalances[^1].Line());
        Assert.Equal(2, _cluster.Nodes[_node].Rebalances.Of("classic"));
    }

    [Theory]
    [InlineData(null, GroupCauses.SessionTimeout)]
    [InlineData("the consumer is being closed", GroupCauses.Left)]
    [InlineData("consumer poll timeout has expired.", GroupCauses.PollTimeout)]
    public void Classic_AMemberGoes_HasItsCause(string? reason, string cause)
    {
        ManualConnection one = _cluster.As("one", _node, "User:bob");
        JoinGroupResponse joined = Join(one).Await();
        Sync(one, joined);
        if (reason is not null)
        {
            LeaveGroupRequest.MemberIdentity member = new() { MemberId = joined.MemberId, Reason = reason };
            one.Call(new LeaveGroupRequest { GroupId = Id, Members = [member] });
        }

        _cluster.Advance(46_000);

        Assert.Equal([GroupCauses.Joined, cause], _cluster.Events(EventKinds.Group).Select(told => told.Cause));
        Assert.Equal(
            ("became empty", cause, "User:bob"), (Rebalances[^1].What, Rebalances[^1].Cause, Rebalances[^1].User));
    }

    [Fact]
    public void Classic_AToolRemovesAMember_IsTheAuthor()
    {
        JoinGroupResponse joined = Join(_cluster.As("one", _node)).Await();

        _cluster.As("ops", _node).Call(
            new LeaveGroupRequest { GroupId = Id, Members = [new() { MemberId = joined.MemberId, Reason = "kick" }] });

        Assert.Equal(
            "group billing: one was removed at the request of another client (reason: \"kick\")",
            _cluster.LinesOf("ops")[0]);
    }

    [Fact]
    public void Classic_AThousandMembersJoin_GiveAFewLines()
    {
        for (int i = 0; i < 1000; i++)
        {
            _cluster.As($"member-{i}", _node).Send<JoinGroupResponse>(JoinRequest(""), 3);
        }

        _cluster.Advance(65_000);

        Assert.InRange(_cluster.Events(EventKinds.Group, EventKinds.Rebalance).Count, 11, 30);
        Assert.Equal(1000, _cluster.Events().Where(one => one is { Kind: EventKinds.Group, Cause: GroupCauses.Joined })
            .Sum(one => one.Count));
    }

    [Fact]
    public void Consumer_AMemberDoesNotRevoke_IsRemovedAndNamed()
    {
        ManualConnection one = _cluster.As("one", _node), two = _cluster.As("two", _node);
        int first = Beat(one, "consumer", 0), second = Beat(two, "consumer", 0);
        for (int i = 0; i < 6; i++)
        {
            first = Beat(one, "consumer", first);
            _cluster.Advance(5000);
            second = Beat(two, "consumer", second);
            if (Rebalances[^1].Cause is not null && Rebalances.Count > 1)
            {
                break;
            }
        }

        Assert.Equal(GroupCauses.RebalanceTimeout, _cluster.Events(EventKinds.Group)[^1].Cause);
        Assert.Equal(("one", "two joined, and 1 later cause"), (Rebalances[^1].WaitedFor, Rebalances[^1].Why));
    }

    [Fact]
    public void Classic_GetsAConsumerMember_HasNoRebalanceForTheConversionItself()
    {
        ManualConnection one = _cluster.As("one", _node);
        JoinGroupRequest join = JoinRequest("");
        join.Protocols[0].Metadata =
            VersionPrefixCodec.Encode(new ConsumerProtocolSubscription { Topics = [Orders.Name] }, 0);
        Sync(one, one.Send<JoinGroupResponse>(join, 3).Await());

        Beat(_cluster.As("two", _node), "consumer", 0);
        _cluster.Advance(16_000);

        Assert.Equal(
            [("one", "one joined"), ("two", "two joined")], Rebalances.Select(told => (told.Client, told.Why)));
    }

    [Fact]
    public void Streams_LacksItsTopic_EndsEachRebalanceWithItsCause()
    {
        _cluster.Connect().Call(new DeleteTopicsRequest { Topics = [new() { Name = Orders.Name }], TimeoutMs = 5000 });
        _cluster.Advance(1000);

        Beat(_cluster.As("one", _node), "streams", 0);
        _cluster.Advance(46_000);

        Assert.Equal([GroupCauses.Joined, GroupCauses.SessionTimeout], Rebalances.Select(told => told.Cause));
    }

    [Theory]
    [InlineData("consumer")]
    [InlineData("share")]
    [InlineData("streams")]
    [Trait("Category", "Slow")]
    public void Assigned_OneMemberLeavesAndOneDies_HaveTheirCauses(string type)
    {
        ManualConnection one = _cluster.As("one", _node), two = _cluster.As("two", _node, "User:bob");
        Beat(one, type, 0);
        Beat(one, type, -1);
        Beat(two, type, 0);
        _cluster.Advance(46_000);

        (string?, string?)[] expected =
        [
            ("one", GroupCauses.Joined), ("one", GroupCauses.Left), ("two", GroupCauses.Joined),
            ("two", GroupCauses.SessionTimeout),
        ];
        Assert.Equal(expected, _cluster.Events(EventKinds.Group).Select(told => (told.Client, told.Cause)));
        Assert.Equal(expected, Rebalances.Select(told => (told.Client, told.Cause)));
        Assert.Equal("User:bob", Rebalances[^1].User);
    }

    private static JoinGroupRequest JoinRequest(string memberId) => new()
    {
        GroupId = Id,
        MemberId = memberId,
        ProtocolType = "consumer",
        SessionTimeoutMs = 45_000,
        RebalanceTimeoutMs = 60_000,
        Protocols = [new() { Name = "range" }],
    };

    private static Pending<JoinGroupResponse> Join(ManualConnection member, string? id = null, string? reason = null)
    {
        JoinGroupRequest request = JoinRequest(id ?? member.Send<JoinGroupResponse>(JoinRequest("")).Await().MemberId);
        request.Reason = reason;
        return member.Send<JoinGroupResponse>(request);
    }

    private static void Sync(ManualConnection leader, JoinGroupResponse joined) =>
        leader.Send<SyncGroupResponse>(
            new SyncGroupRequest { GroupId = Id, MemberId = joined.MemberId, GenerationId = joined.GenerationId },
            version: 4).Await();

    /// <summary>Sends a heartbeat that never gives up a partition, and returns the member's epoch.</summary>
    private static int Beat(ManualConnection member, string type, int epoch)
    {
        string id = member.ClientId;
        bool joins = epoch == 0;
        return member.Call(type switch
        {
            "consumer" => new ConsumerGroupHeartbeatRequest
            {
                GroupId = Id,
                MemberId = id,
                MemberEpoch = epoch,
                RebalanceTimeoutMs = joins ? 8000 : -1,
                SubscribedTopicNames = joins ? [Orders.Name] : null,
                TopicPartitions = joins ? [] : null,
            },
            "share" => new ShareGroupHeartbeatRequest
            {
                GroupId = Id,
                MemberId = id,
                MemberEpoch = epoch,
                SubscribedTopicNames = joins ? [Orders.Name] : null,
            },
            _ => new StreamsGroupHeartbeatRequest
            {
                GroupId = Id,
                MemberId = id,
                MemberEpoch = epoch,
                RebalanceTimeoutMs = joins ? 8000 : -1,
                ProcessId = id,
                Topology = joins
                    ? new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [Orders.Name] }] }
                    : null,
                ActiveTasks = [],
                StandbyTasks = [],
                WarmupTasks = [],
            },
        }) is ConsumerGroupHeartbeatResponse response ? response.MemberEpoch : 0;
    }
}
