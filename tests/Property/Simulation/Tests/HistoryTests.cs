using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Operators;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Operators' changes of a quorum, at random and as the schedules of tests/Models/founding.pml.</summary>
public sealed class HistoryTests
{
    private readonly SimWorld _world = new(new Scenario(1, 3, 0, []), isVerbose: false);

    [Fact]
    [Trait("Category", "Slow")]
    public void Operators_FixedSeeds_MixAndLoseNothing() => SimulationAssert.Seeds(new OperatorSimulation(), 1, 40);

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [Trait("Category", "Slow")]
    public void TwoNewVolumes_OldNodeComesLate_BothSidesNameTheOther(bool isDynamic, bool deletesOldRecords)
    {
        OperatedCluster cluster = Start(new Chart(3, isDynamic, deletesOldRecords));
        string[] data = [.. cluster.Nodes[0].Data];
        cluster.Restart(cluster.Nodes[0], 15_000);
        Array.ForEach(cluster.Nodes[1..], node => node.ReplaceVolume());

        Assert.False(cluster.Settle());

        Assert.Empty(_world.Violations.Found);
        Assert.DoesNotContain(cluster.Nodes, node => node.Serves);
        Assert.Null(cluster.Nodes[0].Refusal);
        Assert.Contains("Node 1 has a newer history", cluster.Nodes[0].Complaint);
        Assert.All(cluster.Nodes[1..], node => Assert.Contains("Node 0 has an older history", node.Complaint));
        cluster.Keep(cluster.Nodes[0]);
        AssertAllHave(cluster, data);
    }

    [Fact]
    public void TwoStandaloneVoters_NameEachOtherAsBootstrapServers_BothSayIt()
    {
        OperatedCluster cluster = Start(new Chart(3, true, false) { Voters = [0], IsStandalone = true });
        cluster.Chart.Voters = [0, 1];
        cluster.Restart(cluster.Nodes[0], 8000);

        cluster.Wait(20_000);

        Assert.Contains("Node 1 has a newer history", cluster.Nodes[0].Complaint);
        Assert.Contains("Node 0 has an older history", cluster.Nodes[1].Complaint);
        Assert.Empty(_world.Violations.Found);
    }

    [Fact]
    public void OneVoter_OthersStartFirstWhileItRuns_GrowsToThree()
    {
        OperatedCluster cluster = Start(new Chart(3, false, true) { Voters = [0] });
        cluster.Chart.Voters = [0, 1, 2];
        cluster.Wait(10_000);
        Array.ForEach(cluster.Nodes[1..], node => cluster.Restart(node, 1000));
        cluster.Wait(900);
        string[] data = [.. cluster.Nodes[0].Data];

        cluster.Restart(cluster.Nodes[0], 10_000);

        AssertAllHave(cluster, data);
        Assert.DoesNotContain(cluster.Nodes, node => node.MayHaveLostCommits);
    }

    [Fact]
    public void OneVoter_GrowsToThreeAndANewNodeWins_NoLossIsReported()
    {
        OperatedNode winner = Enumerable.Range(1, 60).Select(FirstLeader).First(node => node.Id != 0);

        Assert.False(winner.MayHaveLostCommits);

        static OperatedNode FirstLeader(int seed)
        {
            SimWorld world = new(new Scenario((ulong)seed, 3, 0, []), isVerbose: false);
            OperatedCluster cluster = new(world, new Chart(3, false, false) { Voters = [0] });
            cluster.Wait(2000);
            cluster.Chart.Voters = [0, 1, 2];
            cluster.Wait(3000);
            cluster.Restart(cluster.Nodes[0], 100 * seed);
            cluster.Nodes[0].SlowDown(20_000);
            world.RunUntil(world.Scheduler.NowMs + 30_000, () => cluster.Nodes.Any(node => node.IsLeader));
            return cluster.Nodes.Single(node => node.IsLeader);
        }
    }

    [Fact]
    public void ThreeVoters_BecomeOne_NodeRefusesAndNamesTheKey()
    {
        OperatedCluster cluster = Start(new Chart(3, false, false));
        cluster.Chart.Voters = [0];

        cluster.Restart(cluster.Nodes[0], 0);
        cluster.Wait(500);

        Assert.StartsWith("controller.quorum.voters has changed from 0, 1, 2 to 0.", cluster.Nodes[0].Refusal);
    }

    [Fact]
    public void RemovedVoters_ReturnFirstWithTheirOldDisks_NodeWithLaterCommitsStops()
    {
        OperatedCluster cluster = Start(new Chart(3, false, false));
        foreach (int[] voters in (int[][])[[0, 1], [0]])
        {
            cluster.Chart.Voters = voters;
            Array.ForEach(cluster.Nodes, node => cluster.Restart(node, 0));
            Assert.True(cluster.Settle(), cluster.State);
        }

        string[] data = [.. cluster.Nodes[0].Data];
        cluster.Chart.Voters = [0, 1, 2];
        cluster.Restart(cluster.Nodes[0], 15_000);

        Assert.False(cluster.Settle());

        Assert.Empty(_world.Violations.Found);
        Assert.Contains(cluster.Nodes, node => node.Refusal?.StartsWith("The metadata has two") == true);
        cluster.Keep(cluster.Nodes[0]);
        AssertAllHave(cluster, data);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 1)]
    [InlineData(true, 2)]
    public void AllAddressesChange_OneNodeStaysDown_OthersServe(bool isDynamic, int absent)
    {
        OperatedCluster cluster = Start(new Chart(3, isDynamic, true));
        string[] data = [.. cluster.Nodes[0].Data];
        cluster.Chart.Port++;

        Array.ForEach(cluster.Nodes, node => cluster.Restart(node, node.Id == absent ? 11_000 : 0));
        cluster.Wait(10_000);

        Assert.Equal(2, cluster.Nodes.Count(node => node.Serves));
        AssertAllHave(cluster, data);
    }

    private OperatedCluster Start(Chart chart)
    {
        OperatedCluster cluster = new(_world, chart);
        cluster.Wait(10_000);
        Assert.True(cluster.Settle(), cluster.State);
        return cluster;
    }

    private void AssertAllHave(OperatedCluster cluster, string[] data)
    {
        Assert.True(cluster.Settle(), cluster.State);
        Assert.All(cluster.Nodes, node => Assert.Equal(data, node.Data.Take(data.Length)));
        Assert.Empty(_world.Violations.Found);
    }
}
