using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.Shares;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The share group invariants, on whole nodes.</summary>
[Trait("Category", "Slow")]
public sealed class ShareTests
{
    private const int FixedSeeds = 8;

    [Fact]
    public void Shares_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new ShareSimulation(), 1, FixedSeeds, minAcknowledged: 50);

    [Fact]
    public void Shares_RecordsThatNobodyAccepted_AreFound()
    {
        ShareSimulation simulation = new() { ForgetsAcceptance = true };
        RunResult result = simulation.Run(simulation.Draw(1), isVerbose: false);
        Assert.Contains(result.Violations, found => found.Contains("nobody accepted", StringComparison.Ordinal));
    }
}
