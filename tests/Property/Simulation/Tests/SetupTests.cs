using KRaftSharp.Tests.Property.Simulation.Setups;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Connections take longer to set up than a request may wait: the cluster still does its work.</summary>
[Trait("Category", "Slow")]
public sealed class SetupTests
{
    [Fact]
    public void Setups_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new SetupSimulation(), 1, 6, minAcknowledged: 10);

    [Fact]
    public void Setups_SameSeed_Repeat() => SimulationAssert.Repeats(new SetupSimulation(), 1);
}
