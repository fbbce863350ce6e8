using FsCheck.Xunit;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>The quorum invariants under voter changes and disk losses (KIP-853), combined with all other
/// faults.</summary>
[Properties(Arbitrary = [typeof(VoterPlans)])]
[Trait("Category", "Slow")]
public sealed class VoterChangePropertyTests
{
    /// <summary>Changes apply one at a time and immediately. Committed entries stay on a majority. At the end all nodes
    /// agree on a committed voter set that includes the auto-joining nodes.</summary>
    [Property(MaxTest = 300)]
    public void Voters_ComeAndGoUnderFaults_QuorumKeepsItsInvariantsAndRecovers(RaftPlan plan) =>
        new RaftNet(plan).RunPlan();

    /// <summary>Fixed plans in which half of the faults change the voters.</summary>
    [Fact]
    [Trait("Category", "Smoke")]
    public void Voters_ChangeOften_QuorumKeepsItsInvariants()
    {
        Prng prng = new(853);
        for (int run = 0; run < GeneratedValues.Count(300); run++)
        {
            new RaftNet(RandomPlan(prng)).RunPlan();
        }
    }

    private static RaftPlan RandomPlan(Prng prng)
    {
        RaftFaultKind[] kinds = [.. Enum.GetValues<RaftFaultKind>().Where(kind => kind <= RaftFaultKind.LoseDisk)];
        int[] waits = [1, 5, 30, 200, 1500];
        List<RaftFault> faults = [];
        for (int i = 0; i < 14; i++)
        {
            RaftFaultKind kind = prng.Below(2) == 0
                ? kinds[prng.Below(kinds.Length)]
                : (RaftFaultKind)prng.Between((int)RaftFaultKind.AddVoter, (int)RaftFaultKind.LoseDisk);
            faults.Add(new RaftFault(waits[prng.Below(waits.Length)], kind, prng.Below(6), prng.Below(6)));
        }

        return new RaftPlan(
            3 + prng.Below(4), prng.Below(int.MaxValue), prng.Below(2) * 10, faults, IsDynamic: true,
            prng.Below(2) == 0);
    }
}
