using System.Globalization;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Quorum;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Operators;

/// <summary>Draws what operators do to a quorum: new volumes for any nodes, other lists of voters, other addresses,
/// and any order and delay of the starts. Each fault of the scenario is one such change.</summary>
internal sealed class OperatorSimulation : ISimulation
{
    private const string SaysWhy = "nodes that keep apart name a remedy, and it keeps the data";

    public string Name => "operators";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 10_000, 40_000, static (random, nodes, durationMs) =>
        Scenario.DrawFault(random, nodes, durationMs) with { Kind = FaultKind.ReplaceDisk });

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        bool isDynamic = world.Rng.Below(3) == 0, changesVoters = !isDynamic && world.Rng.Below(3) > 0;

        // Other voters can split one history. A leader that has deleted the place of the split cannot notice it.
        Chart chart = new(scenario.NodeCount, isDynamic, deletesOldRecords: !changesVoters);
        int[] all = chart.Voters;
        chart.Voters = changesVoters && world.Rng.Below(2) == 0 ? [0] : all;
        OperatedCluster cluster = new(world, chart);
        foreach (Fault fault in scenario.Faults)
        {
            world.After(fault.AtMs, () => Change(cluster, FaultInjector.RandomOf(world, fault), changesVoters));
        }

        cluster.Wait(scenario.DurationMs + 10_000);
        if (!chart.Voters.SequenceEqual(all))
        {
            chart.Voters = all;
            Array.ForEach(cluster.Nodes, node => cluster.Restart(node, world.Rng.Below(4000)));
        }

        Judge(world, cluster);
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount, world.Scheduler.NowMs,
            cluster.Nodes.Max(node => node.Data.Count), world.Struck, world.Timeline);
    }

    private static void Change(OperatedCluster cluster, Prng random, bool changesVoters)
    {
        OperatedNode[] some = [.. cluster.Nodes.Where(_ => random.Below(2) == 0)];
        OperatedNode[] restarted = random.Below(2) == 0 ? some : cluster.Nodes;
        int dice = random.Below(6);
        if (dice < 2)
        {
            Array.ForEach(some, node => node.ReplaceVolume());
        }
        else if (dice < 5 && changesVoters)
        {
            cluster.Chart.Voters = dice == 2 && some.Length > 0
                ? [.. some.Select(node => node.Id)]
                : [.. Enumerable.Range(0, Math.Clamp(cluster.Chart.Voters.Length + random.Between(-2, 3), 1,
                    cluster.Nodes.Length))];
            restarted = cluster.Nodes;
        }
        else if (dice == 2)
        {
            cluster.Chart.Port++;
            restarted = cluster.Nodes;
        }

        Array.ForEach(restarted, node => cluster.Restart(node, random.Below(2) == 0 ? 0 : random.Below(6000)));
    }

    private static void Judge(SimWorld world, OperatedCluster cluster)
    {
        bool isWell = cluster.Settle();
        List<string>[] served = [.. cluster.Nodes.Where(node => node.Serves).Select(node => node.Data)];
        world.Violations.Require(
            served.All(one => served.All(other => one.Zip(other).All(pair => pair.First == pair.Second))),
            OperatedNode.OneHistory, () => cluster.State);

        // Without a node that is sure of its disk, only a recovery helps, and the nodes say that.
        OperatedNode? oldest = cluster.Nodes.Where(node => node.Data.Count > 0 && VoterDiskFaults.IsWhole(node))
            .MinBy(node => int.Parse(node.Data[0].Split('<')[0], CultureInfo.InvariantCulture));
        if (isWell || oldest is null || world.Violations.Found.Count > 0)
        {
            return;
        }

        world.Violations.Require(
            cluster.Nodes.Any(node => node.Complaint?.Contains("leave-history", StringComparison.Ordinal) == true),
            SaysWhy, () => cluster.State);
        world.CountFault(FaultKind.ReplaceDisk);
        string[] kept = [.. oldest.Data];
        cluster.Keep(oldest);
        world.Violations.Require(
            cluster.Settle() && cluster.Nodes.All(node => node.Data.Take(kept.Length).SequenceEqual(kept)), SaysWhy,
            () => $"after the remedy: {cluster.State}");
    }
}
