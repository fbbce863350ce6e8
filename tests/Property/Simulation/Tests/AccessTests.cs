using KRaftSharp.Tests.Property.Simulation.Access;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

[Trait("Category", "Slow")]
public sealed class AccessTests
{
    [Fact]
    public void Access_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new AccessSimulation(), 1, 4);
}
