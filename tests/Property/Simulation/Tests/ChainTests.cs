using KRaftSharp.Tests.Property.Simulation.Chains;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Copies of copies: a reader sees what a reader of the original saw, or a command has said otherwise.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ChainTests
{
    [Fact]
    public void Chains_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new ChainSimulation(), 1, 14);

    [Fact]
    public void Chains_SameSeed_Repeat() => SimulationAssert.Repeats(new ChainSimulation(), 1);

    [Fact]
    public void Backups_UnderNetworkPartitions_NameNoLoss() =>
        SimulationAssert.Seeds(new BackupSimulation(), 1, 6, minAcknowledged: 5);

    [Fact]
    public void Backups_SameSeed_Repeat() => SimulationAssert.Repeats(new BackupSimulation(), 1);
}
