using KRaftSharp.Tests.Property.Simulation.Trims;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Logs start inside batches while replicas move and nodes fail: every copy catches up.</summary>
[Trait("Category", "Slow")]
public sealed class TrimTests
{
    [Fact]
    public void Trims_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new TrimSimulation(), 1, 8);

    [Fact]
    public void Trims_SameSeed_Repeat() => SimulationAssert.Repeats(new TrimSimulation(), 1);
}
