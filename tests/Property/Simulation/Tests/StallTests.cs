using KRaftSharp.Tests.Property.Simulation.Stalls;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

[Trait("Category", "Slow")]
public sealed class StallTests
{
    [Fact]
    public void Stalls_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new StallSimulation(), 1, StallSimulation.Turns);

    [Fact]
    public void Stalls_SameSeed_GiveTheSameRun() => SimulationAssert.Repeats(new StallSimulation(), 2);
}
