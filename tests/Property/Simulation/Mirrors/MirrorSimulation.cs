using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>Simulates two clusters and a mirror, with faults on both sides and between them.</summary>
internal sealed class MirrorSimulation : ISimulation
{
    public string Name => "mirrors";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 6000, 12_000, DrawFault) with { NodeCount = 3 };

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        ILookup<bool, Fault> faults = scenario.Faults.ToLookup(MirrorRun.IsOwn);
        var world = new SimWorld(scenario with { Faults = [.. faults[false]] }, isVerbose);
        var run = new MirrorRun(world);
        run.Run(faults[true]);
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount, world.Scheduler.NowMs,
            run.AcknowledgedCount, world.Struck, world.Timeline);
    }

    // Each of the three own kinds cuts the sites apart. A blackout also hits all of the source, and a lost folder
    // stands for a topic that is deleted and created again there.
    private static Fault DrawFault(Prng random, int nodes, int durationMs) =>
        (random.Below(16), Scenario.DrawFault(random, nodes: 5, durationMs)) switch
        {
            (0, var fault) => fault with { Kind = FaultKind.LoseFolder },
            (1 or 2, var fault) => fault with { Kind = FaultKind.Blackout, DurationMs = random.Between(3000, 9000) },
            (3, var fault) => fault with { Kind = FaultKind.KillMachine },
            ( > 5, { Kind: not FaultKind.FlipBits } fault) => fault,
            (_, var fault) => fault with { Kind = FaultKind.CutGroups },
        };
}
