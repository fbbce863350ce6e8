using KRaftSharp.Tests.Property.Simulation.Cluster;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The controller, partition and client invariants on whole nodes, under the fault model of
/// <see cref="ClusterFaults"/>.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterTests
{
    private const int FixedSeeds = 15;
    private const int ReassignmentSeeds = 10;
    private readonly ClusterSimulation _simulation = new();

    [Fact]
    [Trait("Category", "Smoke")]
    public void Cluster_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(_simulation, 1, FixedSeeds);

    /// <summary>Replicas move while nodes fail: nothing is lost, and each reassignment ends.</summary>
    [Fact]
    public void Reassignment_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new ClusterSimulation { Reassigns = true }, 500, ReassignmentSeeds);

    [Fact]
    [Trait("Category", "Smoke")]
    public void Durable_AllMachinesLosePower_NothingAcknowledgedIsLost() =>
        SimulationAssert.Seeds(new DurableSimulation(), 1, FixedSeeds, minAcknowledged: 30);

    [Fact]
    public void Cluster_WithoutFlushes_KeepsItsPromises() =>
        SimulationAssert.Seeds(new ClusterSimulation { IsDurable = false }, 1, FixedSeeds, minAcknowledged: 30);

    [Fact]
    public void Cluster_SameSeedTwice_GivesTheSameTrace() => SimulationAssert.Repeats(_simulation, 7);
}
