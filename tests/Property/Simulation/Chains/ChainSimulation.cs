using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>Simulates chains of tier, mirror, backup and restore, while producers, retention and the cleaner run.
/// </summary>
internal sealed class ChainSimulation : ISimulation
{
    private const int LimitMs = 600_000;

    public string Name => "chains";

    public Scenario Draw(ulong seed)
    {
        // Each fault cuts the clusters apart, so that a mirror falls behind retention and the cleaner.
        Scenario drawn = Scenario.FromSeed(seed, 8000, 20_000);
        IEnumerable<Fault> cuts = drawn.Faults.TakeLast(2).Select(fault => fault with { Kind = FaultKind.CutGroups });
        return drawn with { NodeCount = 1, Faults = [.. cuts] };
    }

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        ChainRun run = new(world);
        world.RunUntil(LimitMs, () => run.IsDone);
        world.Violations.Require(run.IsDone || world.Violations.Found.Count > 0, "a chain ends", () => run.Story);

        // Commands that name every topic would prove nothing, so this counts the records that a copy had to have.
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount, world.Scheduler.NowMs,
            run.PromisedCount, world.Struck, world.Timeline);
    }
}
