using KRaftSharp.Quorum.Raft;
using KRaftSharp.Tests.Property.MetadataDamage;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Operators;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Backups that differ by records which change nothing, as in tests/Models/idle.pml.</summary>
public sealed class IdleRecordTests
{
    private const int Seeds = 10;

    [Theory]
    [InlineData("no-op", Amnesia.None)]
    [InlineData("election", Amnesia.LostRecords)]
    [InlineData("decision", Amnesia.LostRecords)]
    public void FileCopy_LacksTheEnd_IsALossUnlessItWasIdle(string missing, Amnesia expected)
    {
        MetadataWorld world = new(1, voters: 3);
        world.Start();
        world.Do(() => world.BeginEpoch());
        world.Do(world.Append);
        world.Flush();
        string segment = Assert.Single(world.Files(".log"));
        byte[] copied = world.Storage.ReadAllBytes(segment);
        world.Do(missing switch
        {
            "election" => () => world.BeginEpoch(),
            "decision" => world.Append,
            _ => world.AppendNoOp,
        });
        world.Do(world.AppendNoOp);
        world.Flush();
        world.Crash(CrashLoss.Nothing);
        world.Storage.WriteAtomically(segment, copied);

        world.Start();

        Assert.Equal(expected, world.State.Amnesia);
    }

    /// <summary>The nodes write snapshots at random, so some lie in the records that are given up.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public void Restore_NewestIsAheadByIdleRecords_Joins(bool spansElection) =>
        Assert.All(Enumerable.Range(1, Seeds), seed =>
        {
            (SimWorld world, OperatedCluster cluster) = Restore(seed, spansElection, spansDecision: false);

            Assert.True(cluster.Settle(), cluster.State);
            Assert.All(cluster.Nodes, node => Assert.Null(node.Refusal));
            Array.ForEach(cluster.Nodes, node => cluster.Restart(node, 0));
            Assert.True(cluster.Settle(), cluster.State);
            Assert.Empty(world.Violations.Found);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Restore_NewestIsAheadByADecision_Stops(bool spansElection)
    {
        (SimWorld world, OperatedCluster cluster) = Restore(seed: 1, spansElection, spansDecision: true);

        Assert.False(cluster.Settle());
        Assert.StartsWith("The metadata has two histories", cluster.Nodes[2].Refusal);
        Assert.Empty(world.Violations.Found);
    }

    /// <summary>Restores three nodes. Node 2 has the newest backup, and starts last unless three divides the seed.
    /// </summary>
    private static (SimWorld, OperatedCluster) Restore(int seed, bool spansElection, bool spansDecision)
    {
        SimWorld world = new(new Scenario((ulong)seed, 3, 0, []), isVerbose: false);
        OperatedCluster cluster = new(world, new Chart(3, isDynamic: seed % 2 == 0, deletesOldRecords: false));
        Assert.True(cluster.Settle(), cluster.State);
        cluster.Chart.IsIdle = true;
        List<Action> restores = [];
        foreach (OperatedNode node in cluster.Nodes)
        {
            if (node.Id == 2)
            {
                if (spansElection)
                {
                    cluster.Restart(cluster.Nodes.Single(one => one.IsLeader), 1000);
                }

                cluster.Chart.IsIdle = !spansDecision;
                cluster.Wait(3000);
                cluster.Chart.IsIdle = true;
            }

            cluster.Wait(world.Rng.Between(1000, 4000));
            restores.Add(node.BackUp());
        }

        Array.ForEach(cluster.Nodes, node => cluster.Restart(
            node, world.Rng.Between(1, 2000) + (node.Id == 2 && seed % 3 != 0 ? 5000 : 0)));
        restores.ForEach(restore => restore());
        cluster.Chart.IsIdle = false;
        return (world, cluster);
    }
}
