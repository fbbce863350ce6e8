using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>The quorum invariants while voters lose their disks, votes and records, among the other faults.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Smoke")]
public sealed class AmnesiaPropertyTests
{
    private const int Runs = 300;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voters_ForgetUnderFaults_QuorumKeepsItsInvariantsAndRecovers(bool isDynamic)
    {
        int losses = 0;
        int runs = GeneratedValues.Count(Runs);
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), runs))
        {
            RaftNet net = new(Plan(seed, isDynamic));
            Exception? violation = Record.Exception(net.RunPlan);
            Assert.True(violation is null, $"plan {seed}: {violation}");
            losses += net.LossCount;
        }

        Assert.True(losses > runs, $"only {losses} losses");
    }

    private static RaftPlan Plan(int seed, bool isDynamic)
    {
        Prng prng = new((ulong)seed);
        int[] waits = [1, 5, 30, 200, 1500];
        List<RaftFault> faults = [new(3000, RaftFaultKind.Heal, 0, 0)];
        for (int i = 0; i < 16; i++)
        {
            RaftFaultKind kind = prng.Below(3) == 0
                ? RaftFaultKind.Forget
                : (RaftFaultKind)prng.Below((int)RaftFaultKind.LoseDisk);
            faults.Add(new RaftFault(waits[prng.Below(waits.Length)], kind, prng.Below(6), prng.Below(6)));
        }

        return new RaftPlan(
            isDynamic ? 5 + prng.Below(2) : 2 + prng.Below(4), seed, prng.Below(3) == 0 ? 5 : 0, faults, isDynamic);
    }
}
