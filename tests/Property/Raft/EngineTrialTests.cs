using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>The two schedules on which the first Raft engine lost acknowledged records (docs/decisions/0001). The steps
/// are fixed; the seed varies only network and disk latency.</summary>
public sealed class EngineTrialTests
{
    /// <summary>Schedule 1: with one node down, the other two acknowledge an append and lose power. Then the follower
    /// and the third node restart. The record is lost if the follower acknowledged before its flush.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void Schedule1_LeaderAndFollowerLosePowerAfterTheAck_TheRecordIsThere(int seed) =>
        RunSchedule1(seed, PlantedFault.None);

    [Fact]
    public void Schedule1_AcknowledgedBeforeTheFlush_IsCaught() => PlantedFaultAssert.CaughtBy(
        "a majority of voters holds everything", 1,
        _ => Record.Exception(() => RunSchedule1(1, PlantedFault.AckBeforeFlush))?.Message);

    /// <summary>Schedule 2: of five voters only two hold a record. It is not acknowledged, and may be lost.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Schedule2_TwoOfFiveHoldTheRecord_IsNotAcknowledged(int seed)
    {
        RaftNet net = Started(5, seed, PlantedFault.None);
        ModelNode leader = net.Leader!;
        ModelNode[] others = [.. net.Nodes.Where(node => node != leader)];
        foreach (ModelNode gone in others[1..])
        {
            net.Crash(gone, losesAll: true);
        }

        int committed = net.Oracle.CommittedCount;
        Assert.True(net.Append());
        long end = leader.Log.EndOffset;
        net.RunUntil(() => others[0].Log.EndOffset >= end && others[0].Log.DurableEnd >= end);
        net.RunUntil(net.NowMs + 500);
        Assert.Equal(committed, net.Oracle.CommittedCount);

        net.Crash(leader, losesAll: true);
        net.Crash(others[0], losesAll: true);
        foreach (ModelNode back in others[1..])
        {
            net.Start(back);
        }

        net.RunUntil(() => net.Leader is not null && net.Append() && net.Oracle.CommittedCount > committed);
    }

    /// <summary>Schedule 2 with a majority: three of five voters hold the record, and only one of them
    /// survives.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Schedule2_ThreeOfFiveHoldTheRecord_OneOfThemIsEnoughAfterwards(int seed)
    {
        RaftNet net = Started(5, seed, PlantedFault.None);
        ModelNode leader = net.Leader!;
        ModelNode[] others = [.. net.Nodes.Where(node => node != leader)];
        net.Crash(others[2], losesAll: true);
        net.Crash(others[3], losesAll: true);
        ModelEntry record = AppendAndCommit(net, leader);
        net.Crash(leader, losesAll: true);
        net.Crash(others[1], losesAll: true);
        net.Start(others[2]);
        net.Start(others[3]);
        net.RunUntil(() => net.Leader is { } next && next != leader && net.Append() && next.HighWatermark > 0
            && next.Log.Entries.Contains(record) && next.HighWatermark > next.Log.Entries.IndexOf(record));
    }

    private static void RunSchedule1(int seed, PlantedFault planted)
    {
        RaftNet net = Started(3, seed, planted);
        ModelNode leader = net.Leader!;
        ModelNode[] followers = [.. net.Nodes.Where(node => node != leader)];
        net.Crash(followers[1], losesAll: true);
        ModelEntry record = AppendAndCommit(net, leader);

        net.Crash(leader, losesAll: true);
        net.Crash(followers[0], losesAll: true);
        net.Start(followers[0]);
        net.Start(followers[1]);
        net.RunUntil(() => net.Leader is { } next && next != leader);
        Assert.Contains(record, net.Leader!.Log.Entries);

        net.Start(leader);
        int before = net.Oracle.CommittedCount;
        net.RunUntil(() => net.Append() && net.Oracle.CommittedCount > before
            && net.Nodes.All(node => node.HighWatermark > before && node.Log.Entries.Contains(record)));
    }

    private static RaftNet Started(int nodes, int seed, PlantedFault planted)
    {
        RaftNet net = new(new RaftPlan(nodes, seed, LossPercent: 0, []), planted);
        foreach (ModelNode node in net.Nodes)
        {
            net.Start(node);
        }

        net.RunUntil(() => net.Leader is not null && net.Nodes.All(node =>
            node.Replica!.Leader == net.Leader.Replica!.Leader && node.HighWatermark == net.Leader.Log.EndOffset));
        return net;
    }

    /// <summary>Returns at the exact moment of the commit, so that the power loss follows immediately.</summary>
    private static ModelEntry AppendAndCommit(RaftNet net, ModelNode leader)
    {
        Assert.True(net.Append());
        long end = leader.Log.EndOffset;
        net.RunUntil(() => leader.HighWatermark >= end);
        Assert.Equal(RaftRole.Leader, leader.Replica!.Role);
        return leader.Log.Entries[(int)end - 1];
    }
}
