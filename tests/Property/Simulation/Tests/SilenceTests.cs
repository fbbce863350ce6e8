using KRaftSharp.Tests.Property.Simulation.Silence;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

[Trait("Category", "Slow")]
public sealed class SilenceTests
{
    [Fact]
    public void Silence_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new SilenceSimulation(), 1, 12, 50);

    [Fact]
    public void YoungNode_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new YoungNodeSimulation(), 1, 4, 50);

    [Fact]
    public void Outages_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new OutageSimulation(), 1, 24, 50);
}
