using KRaftSharp.Tests.Property.Simulation.Damage;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Downtimes and moves of a compacted topic need no repair.</summary>
[Trait("Category", "Slow")]
public sealed class CalmTests
{
    [Fact]
    public void Cluster_WithoutDamage_StaysQuietAndKeepsItsKeys() =>
        SimulationAssert.Seeds(new CalmSimulation(), first: 1, count: 3, minAcknowledged: 50);

    [Theory]
    [Trait("Category", "Smoke")]
    [InlineData(2, 0)]
    [InlineData(9, 1)]
    public void Replica_WasAway_StartsEmptyOnlyAfterTheWait(int days, int newCopies)
    {
        SimWorld world = new(new Scenario(1, DamageCluster.NodeCount, 0, []), isVerbose: false);
        CalmCluster cluster = new(world, deleteRetentionMs: 100);

        cluster.Restart(node: 2, downMs: 9000, days);
        cluster.Check();

        Assert.Empty(world.Violations.Found);
        Assert.Equal(newCopies, cluster.NewCopies);
    }
}
