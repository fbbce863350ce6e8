using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.Stories;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Faults;

/// <summary>Injects and heals the faults of a scenario. Each fault has its own random stream, so removing one does not
/// change the others.</summary>
internal sealed class FaultInjector(SimWorld world, IFaultTarget cluster)
{
    /// <summary>The restart delay after a disk fault ends.</summary>
    private const int RestartDelayMs = 50;

    private const int MidWriteWindowMs = 200;
    private const int LongestJumpMs = 3_600_000;
    private const int MaxBusyUs = 1500;
    private const int LongestFlapMs = 400;

    /// <summary>Well above the request timeouts of clients (3 s) and nodes (less).</summary>
    private const int OvertakingMs = 6000;
    private bool _isHealed;

    public static Prng RandomOf(SimWorld world, Fault fault) =>
        new(world.Scenario.Seed ^ ((ulong)fault.AtMs << 20) ^ ((ulong)fault.Kind << 8));

    public void Schedule()
    {
        for (int i = 0; i < world.Scenario.Faults.Count; i++)
        {
            Fault fault = world.Scenario.Faults[i];
            Prng random = RandomOf(world, fault);
            world.After(fault.AtMs, () => Strike(fault, random));
        }
    }

    /// <summary>Heals all links, disks and pauses, and starts all stopped nodes.</summary>
    public void HealAll()
    {
        world.Say("world", "is healed");
        world.Tell(StoryEventKind.Note, "cluster", "all faults end");
        _isHealed = true;
        world.Network.Heal();
        foreach (SimMachine machine in cluster.Machines)
        {
            machine.SetClock(TimeSpan.Zero);
            machine.SlowDown(0);
            machine.Resume();
            if (machine.Disk.HasFailed)
            {
                machine.KillProcess();
            }

            machine.Disk.Heal();
            machine.Start();
        }
    }

    private void Strike(Fault fault, Prng random)
    {
        SimMachine? target = fault.Target < Target.ActiveController
            ? cluster.Machines[(int)fault.Target % cluster.Machines.Count]
            : cluster.Find(fault.Target);
        if (target is null || cluster.IsRecovering)
        {
            return;
        }

        fault = fault with { Kind = Allowed(fault.Kind, target) };
        if (fault.Kind != FaultKind.FlipBits)
        {
            world.CountFault(fault.Kind);
        }

        world.Say("fault", $"{fault.Kind} of node {target.Id} for {fault.DurationMs} ms");
        FaultWords.Tell(world, fault, target.Id, NeighbourOf(target));
        if (HangingDisks.TryStrike(world, fault, target, cluster.Machines)
            || FillingDisks.TryStrike(world, fault, target, cluster.Machines))
        {
            return;
        }

        switch (fault.Kind)
        {
            case FaultKind.KillProcess:
            case FaultKind.KillMachine:
            case FaultKind.KillMachineMidWrite:
            case FaultKind.Stop:
            case FaultKind.KillAllProcesses:
            case FaultKind.KillAllMachines:
            case FaultKind.FlipBits:
                End(fault, target, random);
                break;
            case FaultKind.KillAtCommitStep:
                KillAtStep(fault, random);
                break;
            case FaultKind.KillAtSegmentChange:
                KillAtSegmentChange(fault, target, random);
                break;
            case FaultKind.Pause:
                target.Pause(fault.DurationMs);
                break;
            case FaultKind.ClockJump:
                target.SetClock(TimeSpan.FromMilliseconds(random.Between(-LongestJumpMs, LongestJumpMs)));
                world.After(fault.DurationMs, () => target.SetClock(TimeSpan.Zero));
                break;
            case FaultKind.SlowNode:
                target.SlowDown(random.Between(50, MaxBusyUs));
                world.After(fault.DurationMs, () => target.SlowDown(0));
                break;
            case FaultKind.Flap:
                Flap(LinksOf((FaultKind)random.Between((int)FaultKind.Isolate, (int)FaultKind.CutOneLink), target),
                    world.Scheduler.NowMs + fault.DurationMs, random);
                break;
            case FaultKind.SlowDisk:
            case FaultKind.FullDisk:
            case FaultKind.FailedFlush:
                SpoilDisk(fault, target);
                break;
            case var kind when FirewallFaults.Covers(kind):
                FirewallFaults.Strike(world, cluster.Machines, fault, target);
                break;
            default:
                SpoilLinks(fault, target);
                break;
        }
    }

    /// <summary>Downgrades a power loss to a process kill where the fault model forbids it.</summary>
    private FaultKind Allowed(FaultKind kind, SimMachine target) => kind switch
    {
        FaultKind.KillMachine or FaultKind.KillMachineMidWrite when !cluster.MayLoseMachine(target) =>
            FaultKind.KillProcess,
        FaultKind.FlipBits when !cluster.MayLoseRecords(target) => FaultKind.KillProcess,
        FaultKind.KillAllMachines when !cluster.MayLoseAllMachines => FaultKind.KillAllProcesses,
        _ => kind,
    };

    private void End(Fault fault, SimMachine target, Prng random)
    {
        var loss = (CrashLoss)random.Below(Enum.GetValues<CrashLoss>().Length);
        IEnumerable<SimMachine> dying = fault.Kind is FaultKind.KillAllProcesses or FaultKind.KillAllMachines
            ? cluster.Machines
            : [target];
        if (fault.Kind is FaultKind.KillMachine or FaultKind.KillAllMachines && world.IsDurable)
        {
            // A machine whose process has died still has that process's writes in its page cache.
            foreach (SimMachine idle in dying.Where(machine => !machine.IsRunning))
            {
                idle.Disk.LoseMachine(loss, random);
            }
        }

        foreach (SimMachine machine in dying.Where(machine => machine.IsRunning).ToList())
        {
            if (fault.Kind == FaultKind.Stop)
            {
                machine.Stop(() => StartAfter(fault.DurationMs, machine));
            }
            else if (fault.Kind is FaultKind.KillProcess or FaultKind.KillAllProcesses)
            {
                machine.KillProcess();
                StartAfter(fault.DurationMs, machine);
            }
            else if (fault.Kind == FaultKind.KillMachineMidWrite)
            {
                LosePowerMidWrite(machine, fault, loss, random.Between(1, 40));
            }
            else if (fault.Kind == FaultKind.FlipBits)
            {
                cluster.HasLostRecords(machine);
                machine.KillProcess();
                string? path = machine.Disk.FlipBits(random);
                world.CountFault(path is null ? FaultKind.KillProcess : FaultKind.FlipBits);
                world.Say("fault", $"bits flip in {path ?? "nothing"}");
                world.Tell(StoryEventKind.OtherFault, $"node {machine.Id}", $"bits flip in {path ?? "no file"}");
                StartAfter(fault.DurationMs, machine);
            }
            else
            {
                cluster.HasLostPower(machine);
                machine.KillMachine(loss);
                AfterPowerLoss(machine, fault);
            }
        }
    }

    private void KillAtStep(Fault fault, Prng random)
    {
        CommitStep step = fault.Step ?? (CommitStep)random.Below((int)CommitStep.SchemaSent);
        bool isAll = random.Below(4) == 0;
        bool losesPower = world.IsDurable && random.Below(2) == 0;
        world.Steps.Arm(step, nodeId =>
        {
            if (_isHealed || cluster.IsRecovering)
            {
                return;
            }

            world.Say("fault", $"kill at {step} of {(isAll ? "all" : $"node {nodeId}")}");
            world.Tell(StoryEventKind.Note, $"node {nodeId}", $"a commit has reached the step {step}");
            foreach (SimMachine machine in cluster.Machines.Where(
                machine => machine.IsRunning && (isAll || machine.Id == nodeId)))
            {
                if (losesPower)
                {
                    machine.KillMachine((CrashLoss)random.Below(Enum.GetValues<CrashLoss>().Length));
                    AfterPowerLoss(machine, fault);
                }
                else
                {
                    machine.KillProcess();
                    StartAfter(fault.DurationMs, machine);
                }
            }
        });
    }

    private void KillAtSegmentChange(Fault fault, SimMachine machine, Prng random)
    {
        string suffix = random.Below(4) == 0 ? ".deleted" : ".swap";
        var loss = (CrashLoss)random.Below(Enum.GetValues<CrashLoss>().Length);

        // A few writes end inside this change. More reach the later segments of a cleaning, and the time after it.
        int writes = random.Between(1, random.Below(2) == 0 ? 20 : 150);
        machine.Disk.Renaming = path =>
        {
            if (!_isHealed && machine.IsRunning && path.EndsWith(suffix, StringComparison.Ordinal))
            {
                machine.Disk.Renaming = null;
                machine.KillMachineAfterWrites(
                    writes, loss, () => cluster.MayLoseAllMachines, () => StartAfter(fault.DurationMs, machine));
            }
        };
    }

    private void LosePowerMidWrite(SimMachine machine, Fault fault, CrashLoss loss, int writes)
    {
        cluster.HasLostPower(machine);
        bool happened = false;
        machine.KillMachineAfterWrites(writes, loss, () => cluster.MayLoseMachine(machine), () =>
        {
            happened = true;
            AfterPowerLoss(machine, fault);
        });
        world.After(MidWriteWindowMs, () =>
        {
            if (!happened && machine.Disk.PowerLost is not null)
            {
                machine.KillProcess();
                StartAfter(fault.DurationMs, machine);
            }
        });
    }

    private void StartAfter(int delayMs, SimMachine machine) => world.After(_isHealed ? 0 : delayMs, machine.Start);

    /// <summary>Blocks a machine's links until it restarts. Without power it sends no TCP resets.</summary>
    private void AfterPowerLoss(SimMachine machine, Fault fault)
    {
        Others(machine, (from, to) => world.Network.Link(from, to).IsBlocked = true);
        world.After(fault.DurationMs, () =>
        {
            Others(machine, (from, to) => world.Network.Link(from, to).IsBlocked = false);
            machine.Start();
        });
    }

    private void SpoilDisk(Fault fault, SimMachine target)
    {
        switch (fault.Kind)
        {
            case FaultKind.SlowDisk:
                target.Disk.FlushDelay = (20, 800);
                break;
            case FaultKind.FullDisk:
                target.Disk.IsFull = true;
                break;
            default:
                target.Disk.FailingFlushes = 1;
                break;
        }

        world.After(fault.DurationMs, () =>
        {
            bool failed = target.Disk.HasFailed;
            target.Disk.Heal();
            if (failed)
            {
                target.KillProcess();
                world.After(RestartDelayMs, target.Start);
            }
        });
    }

    /// <summary>Degrades the target's links. Healing them also ends overlapping faults on these links.</summary>
    private void SpoilLinks(Fault fault, SimMachine target)
    {
        Action<SimLink> spoil = fault.Kind switch
        {
            FaultKind.BreakConnections => static link => link.BreaksPermille = 100,
            FaultKind.LoseAnswers => static link => link.ResponseLossPermille = 200,
            FaultKind.Stall => static link => link.StallsPermille = 200,
            FaultKind.Overtake => static link => (link.StallsPermille, link.LongestStallMs) = (50, OvertakingMs),
            _ => static link => link.IsBlocked = true,
        };
        List<SimLink> links = LinksOf(fault.Kind, target);
        links.ForEach(spoil);
        world.After(fault.DurationMs, () => links.ForEach(static link => link.Heal()));
    }

    /// <summary>Alternately cuts and restores links until the fault ends.</summary>
    private void Flap(List<SimLink> links, long untilMs, Prng random, bool isCut = true)
    {
        bool isOver = _isHealed || world.Scheduler.NowMs >= untilMs;
        links.ForEach(link => link.IsBlocked = isCut && !isOver);
        if (!isOver)
        {
            world.After(random.Between(10, LongestFlapMs), () => Flap(links, untilMs, random, !isCut));
        }
    }

    private List<SimLink> LinksOf(FaultKind kind, SimMachine target)
    {
        var links = new List<SimLink>();
        int next = NeighbourOf(target);
        Others(target, (from, to) =>
        {
            bool isHit = kind switch
            {
                FaultKind.Mute => from == target.Id,
                FaultKind.Deafen or FaultKind.LoseAnswers => to == target.Id,
                FaultKind.CutOneLink => from == next || to == next,
                _ => true,
            };
            if (isHit)
            {
                links.Add(world.Network.Link(from, to));
            }
        });
        return links;
    }

    private int NeighbourOf(SimMachine target) => cluster.Machines[(IndexOf(target) + 1) % cluster.Machines.Count].Id;

    private int IndexOf(SimMachine target)
    {
        for (int i = 0; i < cluster.Machines.Count; i++)
        {
            if (ReferenceEquals(cluster.Machines[i], target))
            {
                return i;
            }
        }

        throw new InvalidOperationException("not a machine of this cluster");
    }

    private void Others(SimMachine target, Action<int, int> action)
    {
        foreach (int other in world.Network.HostIds.Where(id => id != target.Id))
        {
            action(target.Id, other);
            action(other, target.Id);
        }
    }
}
