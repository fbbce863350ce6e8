using KRaftSharp.Tests.Property.Simulation.Tiering;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Tiered storage keeps every record and leaves no object, while leaders change and the store fails.</summary>
[Trait("Category", "Slow")]
public sealed class TieringTests
{
    [Fact]
    public void Tiering_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new TieringSimulation(), 1, 8, minAcknowledged: 30);

    [Fact]
    public void Tiering_SameSeed_Repeats() => SimulationAssert.Repeats(new TieringSimulation(), 1);
}
