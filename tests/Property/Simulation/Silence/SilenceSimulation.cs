using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>Simulates nodes and clients with the default timeouts, under which silent nodes are detected.</summary>
internal sealed class SilenceSimulation : ISimulation
{
    private const int ReplacedAtMs = 2200;
    private const int FirstFaultMs = 3500;
    private const int SilenceMs = 4000;

    public string Name => "silence";

    public Scenario Draw(ulong seed)
    {
        Scenario any = Scenario.FromSeed(seed, 6000, 10_000, AnyFault);
        Prng random = new(seed);
        Fault[] faults = CaseOf(seed) switch
        {
            SilenceCase.Healthy => [.. Enumerable.Range(1, 4).Select(i => Harmless(FirstFaultMs + (i * 2500), random))],
            SilenceCase.Silent =>
            [
                new(FirstFaultMs + random.Below(2000), random.Below(2) == 0 ? FaultKind.Pause : FaultKind.Isolate,
                    DrawTarget(random), SilenceMs),
            ],
            SilenceCase.Mixed =>
            [
                new(ReplacedAtMs, FaultKind.KillProcess, Target.Node0, 100),
                new(FirstFaultMs + random.Below(1000), FaultKind.Pause, Target.Node0, 1800),
            ],
            _ => [],
        };
        return faults is [.., var last] ? any with { Faults = faults, DurationMs = last.AtMs + SilenceMs + 500 } : any;
    }

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        SilenceCase kind = CaseOf(scenario.Seed);
        world.Network.HasTcpPauses = kind == SilenceCase.AnyFaults;
        ClusterSetup setup = new(world, hasCoordinators: true, mayPart: true)
        {
            HasDefaultTimeouts = id => kind != SilenceCase.Mixed || id != 0 || world.Scheduler.NowMs < ReplacedAtMs,
        };
        ClusterRun run = new(world, setup, (machines, acknowledged) => kind == SilenceCase.AnyFaults
            ? new ClusterClients(world, scenario.NodeCount, acknowledged)
            : new SteadyClients(world, machines, acknowledged) { IsTimed = kind == SilenceCase.Silent });
        if (kind != SilenceCase.AnyFaults)
        {
            world.After(FirstFaultMs - 200, new SilenceChecker(world, run.Machines, kind).Start);
        }

        if (kind == SilenceCase.Healthy)
        {
            world.After(FirstFaultMs, () => run.Machines.ToList().ForEach(
                machine => machine.Pause(world.Rng.Between(1200, 1400))));
        }

        return run.Run();
    }

    private static SilenceCase CaseOf(ulong seed) => (SilenceCase)(seed % 4);

    private static Fault AnyFault(Prng random, int nodes, int durationMs)
    {
        Fault fault = Scenario.DrawFault(random, nodes, durationMs);
        var firewall = (FaultKind)random.Between((int)FaultKind.CutFromNodes, (int)FaultKind.ResetConnections);
        return random.Below(3) == 0 ? fault with { Kind = firewall } : fault;
    }

    private static Target DrawTarget(Prng random) =>
        random.Below(2) == 0 ? Target.ActiveController : (Target)random.Below(3);

    private static Fault Harmless(int atMs, Prng random)
    {
        FaultKind[] kinds =
            [FaultKind.Pause, FaultKind.SlowDisk, FaultKind.SlowNode, FaultKind.Stall, FaultKind.CutOneLink];
        FaultKind kind = kinds[random.Below(kinds.Length)];
        return new Fault(atMs, kind, DrawTarget(random), kind == FaultKind.Pause ? random.Between(500, 700) : 1500);
    }
}
