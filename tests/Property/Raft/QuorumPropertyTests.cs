using FsCheck.Xunit;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Roles;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>The quorum invariants under crashes, lost and duplicated messages, partitions, pauses and slow disks.
/// Planted faults prove that the checks can fail.</summary>
[Properties(Arbitrary = [typeof(RaftPlans)])]
[Trait("Category", "Slow")]
[Trait("Category", "Smoke")]
public sealed class QuorumPropertyTests
{
    private const int MaxPlantedRuns = 4000;

    /// <summary>One leader per epoch, monotonic epochs and watermarks, no lost commit, and progress after
    /// healing.</summary>
    [Property(MaxTest = 300)]
    public void Quorum_UnderFaults_KeepsItsInvariantsAndRecovers(RaftPlan plan) => new RaftNet(plan).RunPlan();

    [Property(MaxTest = 20)]
    public void Quorum_SamePlanTwice_RunsTheSame(RaftPlan plan)
    {
        RaftNet first = new(plan);
        RaftNet second = new(plan);

        first.RunPlan();
        second.RunPlan();

        Assert.Equal(first.NowMs, second.NowMs);
        Assert.Equal(first.Oracle.CommittedCount, second.Oracle.CommittedCount);
        Assert.Equal(
            first.Nodes.Select(node => (node.LastEpoch, node.Log.EndOffset)),
            second.Nodes.Select(node => (node.LastEpoch, node.Log.EndOffset)));
    }

    /// <summary>Each of these is caught by the invariants; the first also by EngineTrialTests.</summary>
    [Theory]
    [InlineData(PlantedFault.AckBeforeFlush, "a majority of voters holds everything")]
    [InlineData(PlantedFault.VoteBeforeSync, "vote and epoch are on stable storage")]
    [InlineData(PlantedFault.NoTruncation, "what is committed is never rewritten")]
    [InlineData(PlantedFault.TruncateToHighWatermark, "a majority of voters holds everything")]
    public void Quorum_WithAPlantedFault_IsCaught(PlantedFault planted, string property)
    {
        Prng prng = new(2026);
        PlantedFaultAssert.CaughtBy(
            property, MaxPlantedRuns, _ => Record.Exception(new RaftNet(RandomPlan(prng), planted).RunPlan)?.Message);
    }

    /// <summary>The high watermark is the offset that a majority holds, also with an even number of voters.</summary>
    [Property(MaxTest = 500)]
    public void MajorityOffset_OfAnyEnds_IsTheGreatestThatAMajorityHolds(byte[] others, byte own)
    {
        byte[] ends = [.. (others ?? []).Take(6)];
        LeaderProgress leader = Progress(ends);

        long offset = leader.MajorityOffset(own);

        Assert.Equal(Naive([.. ends, own]), offset);
    }

    [Fact]
    public void MajorityOffset_TwoOfFiveHoldIt_IsNotCommitted()
    {
        LeaderProgress leader = Progress([9, 3, 3, 0]);

        Assert.Equal(3, leader.MajorityOffset(9));
    }

    /// <summary>Raft, section 5.4.2: records of earlier epochs are committed by one of this epoch only.</summary>
    [Property(MaxTest = 200)]
    public void MajorityOffset_OfEarlierEpochsAlone_IsNotCommitted(byte[] others, byte own, byte epochStart)
    {
        byte[] ends = [.. (others ?? []).Take(6)];
        long held = Naive([.. ends, own]);

        Assert.Equal(held > epochStart ? held : -1, Progress(ends, epochStart).MajorityOffset(own));
    }

    private static LeaderProgress Progress(IReadOnlyList<byte> ends, long epochStart = -1)
    {
        VoterSet voters = VoterSet.FromEndpoints(
            Enumerable.Range(0, ends.Count + 1).Select(id => new PeerEndpoint(id, "node", 1)));
        LeaderProgress leader = new(
            voters, new ReplicaKey(ends.Count, default), epochStart, nowMs: 0, fetchTimeoutMs: 1000);
        for (int id = 0; id < ends.Count; id++)
        {
            leader.OtherVoters[id].Fetched(ends[id], leaderEndOffset: 300, nowMs: 1);
        }

        return leader;
    }

    private static long Naive(byte[] ends) =>
        ends.Where(end => ends.Count(other => other >= end) > ends.Length / 2).Max(end => (long)end);

    private static RaftPlan RandomPlan(Prng prng)
    {
        RaftFaultKind[] kinds = [.. Enum.GetValues<RaftFaultKind>().Where(kind => kind <= RaftFaultKind.RestartAll)];
        int[] waits = [1, 5, 30, 200, 1500];
        List<RaftFault> faults = [];
        for (int i = 0; i < 12; i++)
        {
            faults.Add(new RaftFault(
                waits[prng.Below(waits.Length)], kinds[prng.Below(kinds.Length)], prng.Below(5), prng.Below(5)));
        }

        return new RaftPlan(3 + (2 * prng.Below(2)), prng.Below(int.MaxValue), prng.Below(2) * 10, faults);
    }
}
