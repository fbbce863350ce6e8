using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Simulates tiered storage: leader changes, unclean elections and a faulty store that loses objects, during
/// uploads, retention and deletion.</summary>
internal sealed class TieringSimulation : ISimulation
{
    public string Name => "tiering";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 8000, 16_000, DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        ILookup<bool, Fault> faults = scenario.Faults.ToLookup(fault => TierFaults.Covers(fault.Kind));
        SimWorld world = new(scenario with { Faults = [.. faults[false]] }, isVerbose);
        TieringCluster cluster = new(world, faults[true]);
        world.RunUntil(scenario.DurationMs);
        cluster.HealAndCheck();

        // A run without a finished copy proves nothing, so this counts copies in place of records.
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount, world.Scheduler.NowMs,
            cluster.CopyCount, world.Struck, world.Timeline);
    }

    private static Fault DrawFault(Prng random, int nodes, int durationMs) =>
        (random.Below(14), Scenario.DrawFault(random, nodes, durationMs)) switch
        {
            (0, var fault) => fault with { Kind = FaultKind.StoreOutage },
            (1, var fault) => fault with { Kind = FaultKind.SlowStore },
            (2 or 3, var fault) => fault with { Kind = FaultKind.StoreErrors },
            (4 or 5, var fault) => fault with { Kind = FaultKind.KillAtStoreCall },
            (6 or 7, var fault) => fault with { Kind = FaultKind.LoseBranch, DurationMs = random.Between(1500, 5000) },
            (8 or 9, var fault) => fault with { Kind = FaultKind.LoseObjects },
            (_, var fault) => fault,
        };
}
