using KRaftSharp.Tests.Property.Simulation.Space;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

[Trait("Category", "Slow")]
public sealed class SpaceTests
{
    [Fact]
    public void Space_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new SpaceSimulation(), 6, SpaceSimulation.Kinds);
}
