using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Damage;

/// <summary>Simulates one node whose files are damaged or replaced by older ones while it runs, is stopped or was
/// killed. It also loses power during its repairs, and stays down until tombstones and markers have expired.
/// The nodes from which it copies are killed.</summary>
internal sealed class DamageSimulation : ISimulation
{
    private const int LongDowntimeMs = 7000;
    private const int LongestFaultMs = 2000;

    public string Name => "damage";

    public Scenario Draw(ulong seed) =>
        Scenario.FromSeed(seed, 10_000, 16_000, DrawFault) with { NodeCount = DamageCluster.NodeCount };

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        DamageCluster cluster = new(world);
        ClusterMachine bad = cluster.Bad = cluster.Machines[world.Rng.Below(2)];
        SortedDictionary<string, byte[]> older = [];
        world.After(world.Rng.Between(2500, 8000), () => older = FileFaults.Copy(bad.Disk));
        foreach (Fault fault in scenario.Faults)
        {
            ClusterMachine target = fault.Kind == FaultKind.KillProcess ? cluster.Machines[(int)fault.Target] : bad;
            world.After(fault.AtMs, () => Strike(world, target, fault, older));
        }

        cluster.Run(scenario.DurationMs + LongestFaultMs);
        bad.Disk.PowerLost = null;
        cluster.Check();

        // Open files and the memory hide some damage until the next start.
        bad.Stop(bad.Start);
        cluster.Check();
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount,
            world.Scheduler.NowMs, cluster.AcknowledgedCount, world.Struck, world.Timeline);
    }

    private static Fault DrawFault(Prng random, int nodes, int durationMs) => new(
        random.Between(4000, durationMs), random.Below(6) == 0 ? FaultKind.KillProcess : FaultKind.DamageFile,
        (Target)random.Below(DamageCluster.NodeCount), random.Between(10, LongestFaultMs));

    private static void Strike(
        SimWorld world, ClusterMachine machine, Fault fault, SortedDictionary<string, byte[]> older)
    {
        Prng random = FaultInjector.RandomOf(world, fault);
        world.CountFault(fault.Kind);
        switch (fault.Kind == FaultKind.KillProcess ? 0 : random.Below(9))
        {
            case 0:
                machine.KillProcess();
                DamageAndStart();
                break;
            case 1 or 2 when machine.HasStarted:
                machine.Stop(DamageAndStart);
                break;
            case 3 when machine.HasStarted:
                Damage();
                DamageCluster.ReadAll(machine);
                machine.KillMachineAfterWrites(random.Between(1, 60), CrashLoss.Torn, static () => true, machine.Start);
                break;
            case 4 or 5 when machine.HasStarted:
                Damage();
                DamageCluster.ReadAll(machine);
                break;
            case 6 when machine.HasStarted:
                machine.Stop(() => world.After(LongDowntimeMs, machine.Start));
                break;
            default:
                Damage();
                break;
        }

        void DamageAndStart()
        {
            Damage();
            world.After(fault.DurationMs, machine.Start);
        }

        void Damage()
        {
            if (fault.Kind == FaultKind.DamageFile && random.Below(4) == 0)
            {
                world.Say("fault", $"node {machine.Id}: {FileFaults.PutBack(machine.Disk, older, random)}");
            }
            else if (fault.Kind == FaultKind.DamageFile && FileFaults.Choose(machine.Disk, random) is { } path)
            {
                world.Say("fault", $"node {machine.Id}: {FileFaults.Strike(machine.Disk, path, random)}");
            }
        }
    }
}
