using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.Stalls;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Space;

/// <summary>Simulates disks that fill up or report wrong numbers, while the clock of that node is wrong too.
/// Consecutive seeds take turns with the kinds, with and without a restart.</summary>
internal sealed class SpaceSimulation : ISimulation
{
    /// <summary>The number of seeds that covers all kinds.</summary>
    public const int Kinds = FaultKind.ReportNoNumbers - FaultKind.FillDisk + 1;

    private const int DiskBytes = 16 << 20;
    private const int FullMs = 12_000;
    private const int NoticedMs = 2000;
    private const int LongestStopMs = 7000;

    public string Name => "space";

    public Scenario Draw(ulong seed)
    {
        Prng random = new(seed);
        Fault fill = new(
            random.Between(6000, 7000), FaultKind.FillDisk + (int)(seed % Kinds), (Target)random.Below(3), FullMs);
        List<Fault> faults = [fill, fill with { Kind = FaultKind.ClockJump }];
        if (seed % 2 == 0)
        {
            // Half of the nodes end before they have seen that the disk is full.
            faults.Add(new Fault(
                fill.AtMs + (random.Below(2) * random.Below(5000)),
                random.Below(2) == 0 ? FaultKind.KillProcess : FaultKind.Stop, fill.Target, 500));
        }

        return new Scenario(seed, 3, fill.AtMs + FullMs + 1000, faults);
    }

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        ClusterSetup setup = new(world, mayPart: true)
        {
            HasDefaultTimeouts = static _ => true,
            More = new Dictionary<string, string>
            {
                ["kraftsharp.disk.reserve.bytes"] = "-1",

                // Otherwise the full followers would stop a producer even if its leader took the records.
                ["kraftsharp.acks.leader.only"] =
                    scenario.Faults is [{ Kind: FaultKind.FillAllDisks }, _] ? "true" : "false",
                ["replica.lag.time.max.ms"] = "30000",
                ["replica.fetch.response.max.bytes"] = "1048576",
            },
        };
        PartitionWriters? writers = null;
        ClusterRun run = new(
            world, setup, (machines, acknowledged) => writers = new PartitionWriters(world, machines, acknowledged));
        foreach (ClusterMachine machine in run.Machines)
        {
            machine.Disk.Size = DiskBytes;

            // Where no other program takes the reserve, a node needs no ballast.
            machine.Disk.IgnoresPreallocation = scenario.Faults is [{ Kind: >= FaultKind.ReportNoRoom }, ..];
        }

        if (scenario.Faults is [{ Kind: >= FaultKind.FillDisk, DurationMs: FullMs } fill, ..]
            && scenario.DurationMs > fill.AtMs + FullMs)
        {
            world.After(fill.AtMs + FullMs - 1, () => Check(world, run.Machines, writers!, fill));
        }

        return run.Run();
    }

    private static void Check(
        SimWorld world, IReadOnlyList<ClusterMachine> machines, PartitionWriters writers, Fault fill)
    {
        bool isAll = fill.Kind == FaultKind.FillAllDisks;
        long[] stops = [.. writers.Partitions.Select(one => writers.LongestStopMs(one, fill.AtMs))];
        world.Violations.Require(
            machines.All(static one => one.HasStarted), "a node runs and starts on a full disk", fill.ToString);
        world.Violations.Require(
            isAll || stops.Max() <= LongestStopMs, "one full disk stops no partition for long",
            () => $"the longest stop took {stops.Max()} ms");

        bool wasRestarted = world.Scenario.Faults.Any(
            static one => one.Kind is FaultKind.KillProcess or FaultKind.Stop);
        world.Violations.Require(
            !isAll || wasRestarted || stops.Min() >= FullMs - NoticedMs, "a full disk takes no records",
            () => $"a partition stopped for only {stops.Min()} ms");

        // A new process learns of a quota only when a write fails.
        bool isFull = machines[(int)fill.Target].Node?.Disks.Any(static disk => disk.IsBelowReserve) == true;
        world.Violations.Require(
            isFull == (fill.Kind != FaultKind.ReportNoNumbers) || (wasRestarted && fill.Kind == FaultKind.ExceedQuota),
            "a node knows whether its disk is full", fill.ToString);
    }
}
