using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Groups;

/// <summary>The state that a group keeps or renews when a member or its coordinator starts again.</summary>
public sealed class MemberRestartTests
{
    [Theory]
    [InlineData("range", "other orders", 2, 0)]
    [InlineData("range", "orders other new", 2, 1)]
    [InlineData("range", "orders", 2, 1)]
    [InlineData("sticky", "orders other", 2, 1)]
    [InlineData("range", "orders other", 1, 1)]
    public void StaticClassicMember_ReturnsToAFullGroup_RebalancesOnlyAnOutdatedAssignment(
        string assignor, string topics, int assigned, int rebalances)
    {
        GroupDriver group = new("group.max.size=1");
        JoinGroupResponse first = group.JoinClassic("range", "orders", "other");
        Assert.Equal(ErrorCode.None, group.Sync(first, [.. Enumerable.Range(0, assigned)]));

        JoinGroupResponse next = group.JoinClassic(assignor, topics.Split(' '));

        Assert.Equal((ErrorCode.None, first.GenerationId + rebalances), (next.ErrorCode, next.GenerationId));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void StaticMember_RepeatsItsJoin_KeepsOutOnlyOthers(bool isStreams)
    {
        GroupDriver group = new();

        Assert.Equal(
            [ErrorCode.None, ErrorCode.None, ErrorCode.UnreleasedInstanceId], [Join("a"), Join("a"), Join("b")]);

        ErrorCode Join(string id) =>
            isStreams ? group.BeatStreams(id, 0, "i").ErrorCode : group.Beat(id, 0, "i").ErrorCode;
    }

    [Fact]
    public void StaticMember_ReturnsWithNamesForAPattern_LosesThePattern()
    {
        GroupDriver group = new();
        group.Beat("a", 0, "i", regex: ".*");
        group.Beat("a", -2, "i");

        group.Beat("b", 0, "i");

        Assert.Equal("", group.Describe().Members.Single().SubscribedTopicRegex);
    }

    [Fact]
    public void Upgrade_ByAStaticMemberDuringARebalance_AssignsAllPartitions()
    {
        GroupDriver group = new();
        group.JoinClassic("range", Orders.Name);

        Assert.Equal([0, 1], group.Beat("a", 0, "i").Assignment!.TopicPartitions.SelectMany(one => one.Partitions));
    }

    [Fact]
    public void Downgrade_CoordinatorMovesBeforeTheRebalance_StillRebalances()
    {
        GroupDriver group = new();
        group.Beat("a", 0);
        group.Cluster.Advance(1500);
        JoinGroupResponse classic = group.JoinClassic("range", Orders.Name);
        group.Beat("a", -1);

        group.MoveCoordinator();
        group.Cluster.Advance(100);

        Assert.Equal(ErrorCode.RebalanceInProgress, group.Sync(classic));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Offsets_CoordinatorOfAnEmptyGroupMoves_ExpireByTheTimeOfTheLastLeave(bool isStreams)
    {
        GroupDriver group = new("offsets.retention.minutes=1", "offsets.retention.check.interval.ms=1000");
        group.Commit();
        group.Cluster.Advance(20_000);
        foreach (int epoch in (int[])[0, -1])
        {
            Assert.Equal(
                ErrorCode.None, isStreams ? group.BeatStreams("a", epoch).ErrorCode : group.Beat("a", epoch).ErrorCode);
        }

        group.Cluster.Advance(20_000);
        group.MoveCoordinator();

        group.Cluster.Advance(30_000);
        Assert.True(group.HasOffsets());
        group.Cluster.Advance(15_000);
        Assert.False(group.HasOffsets());
    }

    [Fact]
    public void Offsets_ClassicMemberHasOnlyAskedForItsId_Stay()
    {
        GroupDriver group = new("offsets.retention.minutes=1", "offsets.retention.check.interval.ms=1000");
        group.Commit();
        group.Cluster.Advance(50_000);
        group.Beat("a", 0);
        group.Beat("a", -1);

        Assert.Equal(ErrorCode.MemberIdRequired, group.Call<JoinGroupResponse>(new JoinGroupRequest
        {
            GroupId = GroupDriver.Id,
            SessionTimeoutMs = 30_000,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range" }],
        }).ErrorCode);
        group.Cluster.Advance(20_000);

        Assert.True(group.HasOffsets());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Offsets_OnlyMemberSubscribesToNoTopic_Stay(bool isClassic)
    {
        GroupDriver group = new("offsets.retention.minutes=1", "offsets.retention.check.interval.ms=1000");
        group.Commit();
        group.Cluster.Advance(50_000);

        Assert.Equal(
            ErrorCode.None,
            isClassic ? group.Sync(group.JoinClassic("range")) : group.Beat("a", 0, regex: "none").ErrorCode);
        group.Cluster.Advance(15_000);

        Assert.True(group.HasOffsets());
    }

    [Fact]
    public void ShareGroup_LeaderChangesBeforeTheFirstAcknowledgement_KeepsItsStart()
    {
        GroupDriver group = new();
        IncrementalAlterConfigsRequest.AlterConfigsResource latest = new()
        {
            ResourceType = (sbyte)ConfigResourceType.Group,
            ResourceName = GroupDriver.Id,
            Configs = [new() { Name = "share.auto.offset.reset", Value = "latest" }],
        };
        group.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest { Resources = [latest] });
        group.Cluster.Connect().Produce().Await();
        group.Cluster.AdvanceUntil(() => group.BeatShare(0).Assignment is { TopicPartitions.Count: > 0 });
        Assert.Empty(group.FetchShared());
        group.Cluster.Connect().Produce().Await();

        group.Cluster.Fence(1);
        group.Cluster.Advance(1000);

        Assert.Equal([1], group.FetchShared());
    }
}
