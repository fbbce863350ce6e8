using KRaftSharp.Tests.Property.Simulation.Consumers;
using KRaftSharp.Tests.Property.Simulation.Coordinators;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The group and client invariants, with real consumers as members.</summary>
[Trait("Category", "Slow")]
public sealed class ConsumerTests
{
    private const int FixedSeeds = 8;
    private const int GeneratedSchedules = 2;
    private readonly ConsumerSimulation _simulation = new();

    [Fact]
    public void Consumers_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(_simulation, 1, FixedSeeds, minAcknowledged: 50);

    [Fact]
    public void Consumers_GeneratedSchedules_BreakNoInvariant() =>
        SimulationAssert.Generated(_simulation, GeneratedSchedules, CoordinatorSimulation.DrawFault);

    [Fact]
    public void Consumers_SameSeedTwice_GivesTheSameTrace() => SimulationAssert.Repeats(_simulation, 3);
}
