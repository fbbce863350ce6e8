using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Damage;

/// <summary>Simulates a compacted topic in which nothing is broken, so that each repair and each warning is false.
/// </summary>
internal sealed class CalmSimulation : ISimulation
{
    private static readonly int[] RetentionsMs = [0, 100, 2000, 86_400_000];

    public string Name => "calm";

    public Scenario Draw(ulong seed) => new(seed, DamageCluster.NodeCount, 30_000, []);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        CalmCluster cluster = new(world, RetentionsMs[world.Rng.Below(RetentionsMs.Length)]);
        Action<int>[] steps =
        [
            node => cluster.Restart(node, world.Rng.Between(100, 9000)),
            node => cluster.Restart(node, 9000, days: 2),
            node => cluster.Restart(node, 9000, days: 9),
            node => cluster.Replace(node, restarted: null),
            node => cluster.Replace(node, restarted: world.Rng.Below(DamageCluster.NodeCount)),
        ];
        while (world.Scheduler.NowMs < scenario.DurationMs && world.Violations.Found.Count == 0)
        {
            steps[world.Rng.Below(steps.Length)](world.Rng.Below(DamageCluster.NodeCount));
        }

        int acknowledged = cluster.Check();
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount,
            world.Scheduler.NowMs, acknowledged, world.Struck, world.Timeline);
    }
}
