using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>Fixed schedules with lost disks, among them each counter-example of tests/Models/voting.pml. The
/// <see cref="RaftOracle"/> checks every step, also after the final healing.</summary>
public sealed class VotingScheduleTests
{
    private const int LongMs = 15_000;
    private RaftNet _net = null!;

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void NewDisk_MeetsAStaleVoter_ElectsNobody(bool isDynamic, bool isOnlyCut)
    {
        (ModelNode leader, ModelNode lost, ModelNode stale) = StartThree(isDynamic);
        _net.Crash(stale);
        Commit();
        _net.Crash(leader);
        _net.CutLog(lost, 1);
        if (!isOnlyCut)
        {
            _net.ReplaceDisk(lost);
        }

        Start(lost, stale);
        Run(LongMs);
        _net.Crash(lost);
        Start(lost);
        Run(LongMs);

        Assert.Null(_net.Leader);
        Assert.All([lost, stale], node => Assert.Equivalent(
            new QuorumWait([lost.Id], [leader.Id]), node.Replica!.FindWait(_net.NowMs), strict: true));
        _net.HealAndConverge();
    }

    [Fact]
    public void LostVote_SecondCandidateAsks_IsNotGivenAgain()
    {
        (ModelNode old, ModelNode a, ModelNode b) = StartThree();
        _net.Crash(old);
        Until(() => _net.Leader is not null);
        ModelNode voter = _net.Leader == a ? b : a;
        _net.Crash(_net.Leader!);
        _net.LoseState(voter);

        Start(voter, old);
        Run(LongMs);

        Assert.Null(_net.Leader);
        _net.HealAndConverge();
    }

    [Fact]
    public void DamagedLog_IsLongerThanTheStaleOne_DoesNotElectItself()
    {
        (ModelNode leader, ModelNode lost, ModelNode stale) = StartThree();
        _net.Crash(stale);
        Commit(records: 2);
        _net.Crash(leader);
        _net.CutLog(lost, lost.Log.EndOffset - 1);

        Start(lost, stale);
        Run(LongMs);

        Assert.Null(_net.Leader);
        _net.HealAndConverge();
    }

    [Fact]
    public void NewDisk_FindsAReplacedLeader_CommitsNothing()
    {
        (ModelNode old, ModelNode a, ModelNode b) = StartThree();
        _net.Drops = (from, to, _) => from == old.Id || to == old.Id;
        _net.Suspect(a, b);
        Until(() => _net.Leader != old);
        Commit();
        ModelNode voter = _net.Leader == a ? b : a;
        _net.Crash(_net.Leader!);
        _net.ReplaceDisk(voter);
        _net.Drops = null;
        long committed = old.HighWatermark;

        Assert.True(_net.Append());
        Start(voter);
        Run(LongMs);

        Assert.Equal((committed, committed + 1), (old.HighWatermark, voter.Log.EndOffset));
        _net.HealAndConverge();
    }

    [Fact]
    public void NewDisk_LeaderDiesDuringTheCopy_ElectsNobody()
    {
        (ModelNode leader, ModelNode lost, ModelNode stale) = StartThree();
        Commit(records: 200);
        Run(500);
        _net.Cut(leader.Id, stale.Id);
        Commit();
        _net.ReplaceDisk(lost);
        Start(lost);
        Until(() => lost.Log.EndOffset > 150);

        _net.Crash(leader);
        Run(LongMs);

        Assert.Null(_net.Leader);
        _net.HealAndConverge();
    }

    /// <summary>Of five voters, the lost vote and a late one would elect the candidate, while the new disk and a third
    /// voter let the old leader commit.</summary>
    [Fact]
    public void LostVote_CandidateStillCountsIt_OldLeaderCommitsNothing() =>
        LoseAVoteDuringAnElection(StartAll(5), isCandidateRemoved: false);

    /// <summary>The same with four voters. The new disk hears all voters of the old leader's log, because that leader
    /// has just removed the candidate.</summary>
    [Fact]
    public void LostVote_RemovedVoterStillCountsIt_OldLeaderCommitsNothing() =>
        LoseAVoteDuringAnElection(StartAll(6, isDynamic: true), isCandidateRemoved: true);

    [Fact]
    public void NewDisk_OneOfFiveVotersStaysDead_VotesAgain()
    {
        ModelNode[] nodes = StartAll(5);
        _net.Crash(nodes[1]);
        _net.ReplaceDisk(nodes[2]);
        Start(nodes[2]);
        Run(4000);

        _net.Crash(nodes[0]);

        Until(() => _net.Leader is not null);
        Commit();
    }

    [Fact]
    public void TwoNewDisks_SurvivorIsSlow_DoNotOutvoteIt()
    {
        (ModelNode survivor, ModelNode a, ModelNode b) = StartThree();
        Commit();
        _net.ReplaceDisk(a);
        _net.ReplaceDisk(b);
        _net.Crash(survivor);

        Start(survivor, a, b);
        survivor.PausedUntilMs = _net.NowMs + 800;
        Until(() => _net.Leader is not null);

        Assert.Equal((survivor, true), (_net.Leader, survivor.Replica!.MayHaveLostCommits));
        _net.HealAndConverge();
    }

    [Fact]
    public void VoterWithoutPreVote_HasTheShorterLog_ElectsTheOther()
    {
        (ModelNode leader, ModelNode best, ModelNode old) = StartThree();
        _net.WithoutPreVote = old;
        _net.Crash(old);
        Commit();
        _net.Crash(leader);
        Start(old);

        Until(() => _net.Leader == best);
    }

    [Fact]
    public void TwoNewDisks_SurvivorHasNoPreVote_DoNotOutvoteIt()
    {
        (ModelNode survivor, ModelNode a, ModelNode b) = StartThree();
        Commit();
        _net.WithoutPreVote = survivor;
        _net.ReplaceDisk(a);
        _net.ReplaceDisk(b);
        _net.Crash(survivor);
        _net.Drops = (from, _, _) => from == survivor.Id;
        Start(survivor, a, b);
        Run(LongMs);

        Assert.Null(_net.Leader);
        _net.HealAndConverge();
    }

    [Fact]
    public void AllVoters_LoseOnlyTheirState_ElectTheBestLog()
    {
        ModelNode[] nodes = StartAll(3);
        _net.Crash(nodes[2]);
        Commit();

        Array.ForEach(nodes, _net.LoseState);

        _net.HealAndConverge();
        Assert.NotEqual(nodes[2], _net.Leader);
    }

    [Fact]
    public void AllVoters_HaveDamagedLogs_WaitForTheOperator()
    {
        ModelNode[] nodes = StartAll(3);
        Commit();
        Array.ForEach(nodes, node => _net.CutLog(node, 1));

        Start(nodes);
        Run(LongMs);

        Assert.Null(_net.Leader);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(5, true)]
    public void NewCluster_OnlyAMajorityRuns_Starts(int voters, bool othersAreSilent)
    {
        _net = new RaftNet(new RaftPlan(voters, 1, 0, []));
        _net.Drops = (_, to, _) => othersAreSilent && to > voters / 2;

        Start([.. _net.Nodes.Take((voters / 2) + 1)]);
        Run(othersAreSilent ? 2500 : 300);

        Assert.Equal(1, _net.Oracle.CommittedCount);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(LongMs)]
    public void FirstVoter_IsFormattedAloneAgain_JoinsTheGrownQuorum(int downMs)
    {
        ModelNode first = StartGrown()[0];
        _net.ReplaceDisk(first);
        Run(downMs);

        _net.HealAndConverge();

        Assert.Equal(3, first.Replica!.Voters.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void AutoJoin_VoterIsRemoved_StaysOutUntilItRestarts(int id)
    {
        ModelNode removed = StartGrown()[id];

        _net.Do(new RaftFault(0, RaftFaultKind.RemoveVoter, id, 0));
        Run(LongMs);
        Assert.False(_net.Leader!.Replica!.Voters.Contains(id));

        _net.Crash(removed);
        Start(removed);
        Run(LongMs);
        Assert.True(_net.Leader!.Replica!.Voters.Contains(id));
    }

    [Fact]
    public void Leader_HasResignedWithoutASuccessor_ServesNobody()
    {
        ModelNode[] nodes = StartAll(4);
        Assert.All(nodes, node => Assert.True(node.Replica!.ServedUntilMs > _net.NowMs));

        _net.Crash(nodes[2]);
        _net.Crash(nodes[3]);
        Run(6000);

        Assert.All(nodes[..2], node => Assert.True(node.Replica!.ServedUntilMs < _net.NowMs));
    }

    private void LoseAVoteDuringAnElection(ModelNode[] nodes, bool isCandidateRemoved)
    {
        (ModelNode old, ModelNode candidate, ModelNode lost, ModelNode late) = (nodes[0], nodes[1], nodes[2], nodes[3]);
        if (isCandidateRemoved)
        {
            _net.Do(new RaftFault(0, RaftFaultKind.RemoveVoter, candidate.Id, 0));
            Until(() => !old.Replica!.Voters.Contains(candidate.Id));
        }

        // The candidate gets its own vote, and one from a disk that is then replaced.
        _net.Drops = (from, to, request) => request is RaftRequest.Vote vote
            ? from != candidate.Id || !(to == lost.Id || (to == late.Id && vote.IsPreVote))
            : from != nodes[4].Id;
        Array.ForEach([candidate, lost, late], node => _net.Crash(node));
        Start(candidate, lost, late);
        _net.Suspect(candidate);
        Until(() => candidate.Replica!.Role == RaftRole.Candidate);
        Run(40);
        Assert.Equal(candidate.Disk.Voted, lost.Disk.Voted);

        _net.ReplaceDisk(lost);
        _net.Crash(late);
        _net.Drops = (from, to, _) =>
            from == candidate.Id || to == candidate.Id || (from == late.Id && isCandidateRemoved);
        long committed = old.HighWatermark;
        Start(lost, late);
        Run(500);

        int[] side = [candidate.Id, late.Id];
        _net.Drops = (from, to, _) => side.Contains(from) != side.Contains(to);
        _net.Cut(late.Id, old.Id);
        _net.Append();
        _net.ResendDropped(candidate, late);
        Run(300);

        Assert.Equal((candidate, committed), (_net.Leader, old.HighWatermark));
        Assert.Equal(old.Log.EndOffset, lost.Log.EndOffset);
        _net.HealAndConverge();
    }

    private IReadOnlyList<ModelNode> StartGrown()
    {
        _net = new RaftNet(new RaftPlan(3, 1, 0, [], IsDynamic: true, JoinsByItself: true));
        _net.HealAndConverge();
        return _net.Nodes;
    }

    private (ModelNode Leader, ModelNode, ModelNode) StartThree(bool isDynamic = false)
    {
        ModelNode[] nodes = StartAll(isDynamic ? 5 : 3, isDynamic);
        return (nodes[0], nodes[1], nodes[2]);
    }

    /// <returns>The leader, then the other voters, then the observers.</returns>
    private ModelNode[] StartAll(int nodes, bool isDynamic = false)
    {
        _net = new RaftNet(new RaftPlan(nodes, 1, 0, [], isDynamic));
        _net.HealAndConverge();
        Run(1000);
        return [.. _net.Nodes.OrderBy(node => node != _net.Leader)];
    }

    private void Start(params ModelNode[] nodes) => Array.ForEach(nodes, _net.Start);

    private void Run(int ms) => _net.RunUntil(_net.NowMs + ms);

    private void Until(Func<bool> condition) => _net.RunUntil(condition);

    private void Commit(int records = 1)
    {
        for (int i = 0; i < records; i++)
        {
            Assert.True(_net.Append());
        }

        Until(() => _net.Leader!.HighWatermark == _net.Leader.Log.EndOffset);
    }
}
