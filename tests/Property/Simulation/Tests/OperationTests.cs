using KRaftSharp.Tests.Property.Simulation.Operations;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Voters, disks, replicas and metadata.version change while nodes fail: nothing is lost, and each change is
/// done.
/// </summary>
[Trait("Category", "Slow")]
public sealed class OperationTests
{
    private const int FixedSeeds = 10;

    [Fact]
    public void Operations_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new OperationSimulation(), 1, FixedSeeds);

    [Fact]
    public void Operations_VoterLeftOut_IsFound()
    {
        OperationSimulation simulation = new() { ForgetsVoters = true };
        Assert.Contains(
            Enumerable.Range(1, FixedSeeds).Select(seed => simulation.Run(simulation.Draw((ulong)seed), false)),
            result => result.Violations.Any(found => found.Contains("votes", StringComparison.Ordinal)));
    }
}
