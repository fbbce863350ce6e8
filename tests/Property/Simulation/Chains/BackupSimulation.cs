using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>Simulates the backup of a cluster in which one node after another is cut off from the other nodes, but not
/// from the clients.</summary>
internal sealed class BackupSimulation : ISimulation
{
    private const int LimitMs = 400_000;

    public string Name => "backups";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 20_000, 30_000, DrawCut) with { NodeCount = 3 };

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        BackupRun run = new(world);
        world.RunUntil(LimitMs, () => run.IsDone);
        world.Violations.Require(run.IsDone || world.Violations.Found.Count > 0, "the last backup ends", () => "");
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount, world.Scheduler.NowMs,
            run.Points, world.Struck, world.Timeline);
    }

    private static Fault DrawCut(Prng random, int nodes, int durationMs) => new(
        random.Between(4000, durationMs), FaultKind.CutGroups, (Target)random.Below(3), random.Between(3000, 15_000));
}
