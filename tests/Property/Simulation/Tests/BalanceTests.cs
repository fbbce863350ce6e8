using KRaftSharp.Tests.Property.Simulation.Balancing;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The automatic mode fills a new broker and replaces a dead one under faults, without a loss.</summary>
[Trait("Category", "Slow")]
public sealed class BalanceTests
{
    [Fact]
    public void Balance_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new BalanceSimulation(), 1, 4);

    [Fact]
    public void Balance_SameSeed_Repeat() => SimulationAssert.Repeats(new BalanceSimulation(), 1);

    [Fact]
    public void Balance_HealingIsOff_IsCaught()
    {
        BalanceSimulation simulation = new() { NeverHeals = true };

        PlantedFaultAssert.CaughtBy(
            "are replaced", 3, seed => string.Join('\n', simulation.Run(simulation.Draw(seed), false).Violations));
    }
}
