using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Recovery;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Elections after every replica was down, on whole nodes.</summary>
[Trait("Category", "Slow")]
public sealed class RecoveryTests
{
    private const int FixedSeeds = 20;
    private const int PowerCutMs = 5000;
    private const int WaitedMs = 25_000;

    private readonly SimWorld _world = new(new Scenario(1, 3, WaitedMs, []), isVerbose: false);

    [Fact]
    public void Recovery_FixedSeeds_DeleteNothingThatADiskHolds() =>
        SimulationAssert.Seeds(new RecoverySimulation(), 1, FixedSeeds, minAcknowledged: 30);

    [Fact]
    public void Recovery_SameSeedTwice_GivesTheSameTrace() => SimulationAssert.Repeats(new RecoverySimulation(), 3);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void PowerCut_WithFlushes_AnyTwoOfThreeServeAllRecords(int absent)
    {
        RecoveryCluster cluster = AfterPowerCut(flushes: true);
        StartAllBut(cluster, absent);

        Assert.All(cluster.Partitions, partition => Assert.Equal(2, partition.Isr.Length));
        Assert.Equal(0, cluster.CountLost());
    }

    [Fact]
    public void PowerCut_WithFlushesAndTwoNewDisks_WaitsForTheThird()
    {
        RecoveryCluster cluster = AfterPowerCut(flushes: true);
        RecoveryCluster.ReplaceDisk(cluster.Machines[0]);
        Enumerable.Range(0, RecoveryCluster.PartitionCount).ToList()
            .ForEach(index => RecoveryCluster.LoseFolder(cluster.Machines[1], index));
        StartAllBut(cluster, 2);
        cluster.CutPower(new Prng(2));
        StartAllBut(cluster, 2);

        Assert.All(cluster.Partitions, partition => Assert.False(partition.HasLeader));
        cluster.HealAndCheck();
        Assert.Empty(_world.Violations.Found);
        Assert.Equal(0, cluster.CountLost());
    }

    [Theory]
    [InlineData(null)]
    [InlineData((short)21)]
    public void LastLeader_ReturnsWithANewDisk_TheOthersKeepTheirRecords(short? metadataVersion)
    {
        RecoveryCluster cluster = new(
            _world, flushes: false, metadataVersion is { } level ? new MetadataVersion(level) : null);
        _world.RunUntil(PowerCutMs);
        cluster.Machines.ToList().ForEach(machine => machine.KillProcess());
        StartAllBut(cluster, 2);
        Assert.All(cluster.Partitions, partition => Assert.False(partition.HasLeader));

        RecoveryCluster.ReplaceDisk(cluster.Machines[2]);
        cluster.HealAndCheck();

        Assert.Empty(_world.Violations.Found);
        Assert.Equal(0, cluster.CountLost());
    }

    private RecoveryCluster AfterPowerCut(bool flushes)
    {
        RecoveryCluster cluster = new(_world, flushes);
        _world.RunUntil(PowerCutMs);
        Assert.True(cluster.AcknowledgedCount > 50);
        cluster.CutPower(new Prng(1));
        return cluster;
    }

    private void StartAllBut(RecoveryCluster cluster, int absent)
    {
        cluster.Machines.Where(machine => machine.Id != absent).ToList().ForEach(machine => machine.Start());
        _world.RunUntil(_world.Scheduler.NowMs + WaitedMs);
        Assert.Equal(RecoveryCluster.PartitionCount, cluster.Partitions.Count);
    }
}
