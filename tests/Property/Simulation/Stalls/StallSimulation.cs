using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Stalls;

/// <summary>Simulates disks that hang, under the default timeouts. Consecutive seeds take turns with the kinds.
/// </summary>
internal sealed class StallSimulation : ISimulation
{
    private const int FirstFaultMs = 5000;
    private const int HangMs = 16_000;

    private static readonly FaultKind[] Kinds =
    [
        FaultKind.HangingFolder, FaultKind.HangingDirectory, FaultKind.HangingNode, FaultKind.HangingAllNodes,
        FaultKind.HangingFolderEverywhere, FaultKind.HangingFlushes, FaultKind.SlowWrites, FaultKind.HangingMetadata,
    ];

    /// <summary>The number of seeds that covers all kinds.</summary>
    public static int Turns => Kinds.Length + 1;

    public string Name => "stalls";

    public Scenario Draw(ulong seed)
    {
        Prng random = new(seed);
        Fault hang = new(
            FirstFaultMs + random.Below(1000), Kinds[IsMixed(seed) ? random.Below(3) : (int)(seed % (ulong)Turns)],
            random.Below(3) == 0 ? Target.ActiveController : (Target)random.Below(3), HangMs);
        Scenario any = Scenario.FromSeed(seed, 20_000, 20_000);
        return any with
        {
            Faults = IsMixed(seed) ? [.. any.Faults.Where(IsOfNetwork).Append(hang).OrderBy(one => one.AtMs)] : [hang],
            DurationMs = hang.AtMs + HangMs + StallChecker.TakenBackWithinMs + 500,
        };
    }

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        bool needsFlushes = world.Rng.Below(2) == 0;
        ClusterSetup setup = new(world, mayPart: true)
        {
            HasDefaultTimeouts = static _ => true,
            SecondDirectory = HangingDisks.Directory,
            More = new Dictionary<string, string>
            {
                ["replica.lag.time.max.ms"] = "30000",
                ["replica.fetch.response.max.bytes"] = "1048576",
                ["log.flush.interval.messages"] = needsFlushes ? "1" : $"{long.MaxValue}",
            },
        };
        PartitionWriters? writers = null;
        ClusterRun run = new(
            world, setup, (machines, acknowledged) => writers = new PartitionWriters(world, machines, acknowledged));
        if (!IsMixed(scenario.Seed) && scenario.Faults is [{ DurationMs: HangMs } hang])
        {
            StallChecker checker = new(world, run.Machines, writers!, hang) { NeedsFlushes = needsFlushes };
            writers!.PromisesLeaderAcksUntilMs = hang.AtMs + HangMs;
            world.After(hang.AtMs - 1, checker.Start);
        }

        return run.Run();
    }

    // Together with faults of the network, only the invariants of the cluster are checked.
    private static bool IsMixed(ulong seed) => seed % (ulong)Turns == (ulong)Kinds.Length;

    private static bool IsOfNetwork(Fault fault) => fault.Kind is (>= FaultKind.Isolate and <= FaultKind.Stall)
        or FaultKind.Flap or FaultKind.LoseAnswers or FaultKind.Overtake;
}
