using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Recovery;

/// <summary>Simulates faults that do lose records: power losses without flushes, new disks and missing folders, in any
/// combination. What a disk still holds must survive them.</summary>
internal sealed class RecoverySimulation : ISimulation
{
    /// <summary>3.9-IV0, which has directory ids and no eligible leader replicas.</summary>
    public static readonly MetadataVersion WithoutElr = new(21);

    public string Name => "recovery";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 6000, 14_000, DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        Fault[] losses = [.. scenario.Faults.Where(fault => IsLoss(fault.Kind))];
        var world = new SimWorld(scenario with { Faults = [.. scenario.Faults.Except(losses)] }, isVerbose);
        var cluster = new RecoveryCluster(
            world, flushes: world.Rng.Below(2) == 0, world.Rng.Below(5) == 0 ? WithoutElr : null);
        foreach (Fault fault in losses)
        {
            world.After(fault.AtMs, () => Strike(world, cluster, fault));
        }

        world.RunUntil(scenario.DurationMs);
        cluster.HealAndCheck();
        return new RunResult(
            scenario, [.. world.Violations.Found], world.Trace.Hash, world.Scheduler.EventCount, world.Scheduler.NowMs,
            cluster.AcknowledgedCount, world.Struck, world.Timeline);
    }

    private static bool IsLoss(FaultKind kind) =>
        kind is FaultKind.Blackout or FaultKind.ReplaceDisk or FaultKind.LoseFolder;

    // Flipped bits cut a log in the middle, where no election can help.
    private static Fault DrawFault(Prng random, int nodes, int durationMs) =>
        (random.Below(6), Scenario.DrawFault(random, nodes, durationMs)) switch
        {
            (0, var fault) => fault with { Kind = FaultKind.ReplaceDisk },
            (1, var fault) => fault with { Kind = FaultKind.LoseFolder },
            (2, var fault) => fault with { Kind = FaultKind.KillMachine },
            (3 or 4, { Kind: not FaultKind.FlipBits } fault) => fault,
            (_, var fault) => fault with { Kind = FaultKind.Blackout },
        };

    private static void Strike(SimWorld world, RecoveryCluster cluster, Fault fault)
    {
        Prng random = FaultInjector.RandomOf(world, fault);
        SimMachine target = cluster.Machines[(int)fault.Target % world.Scenario.NodeCount];
        world.CountFault(fault.Kind);
        world.Say("fault", $"{fault.Kind} of node {target.Id} for {fault.DurationMs} ms");
        if (fault.Kind == FaultKind.Blackout || random.Below(2) == 0)
        {
            // The target returns last, so it is the last leader when the others have registered.
            cluster.CutPower(random);
            foreach (SimMachine machine in cluster.Machines.Where(machine => machine != target))
            {
                world.After(random.Between(0, fault.DurationMs), machine.Start);
            }
        }

        if (target.IsRunning && !target.IsStopping && random.Below(2) == 0)
        {
            target.Stop(Lose);
        }
        else
        {
            target.KillProcess();
            Lose();
        }

        void Lose()
        {
            if (fault.Kind == FaultKind.ReplaceDisk)
            {
                RecoveryCluster.ReplaceDisk(target);
            }
            else if (fault.Kind == FaultKind.LoseFolder)
            {
                RecoveryCluster.LoseFolder(target, random.Below(RecoveryCluster.PartitionCount));
            }

            world.After(fault.DurationMs, target.Start);
        }
    }
}
