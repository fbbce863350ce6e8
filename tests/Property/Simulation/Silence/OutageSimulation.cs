using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>Simulates one outage with the default timeouts and with TCP's pauses, and checks that early fencing costs
/// no more than waiting would.</summary>
internal sealed class OutageSimulation : ISimulation
{
    private const int FirstFaultMs = 3500;
    private const int AftermathMs = 6000;

    private static readonly int Kinds = Enum.GetValues<Outage>().Length;

    public string Name => "outages";

    public Scenario Draw(ulong seed)
    {
        Prng random = new(seed);
        int atMs = FirstFaultMs + random.Below(2000);
        Target target = random.Below(3) == 0 ? Target.ActiveController : (Target)random.Below(3);
        FaultKind[] cuts = [FaultKind.CutFromNodes, FaultKind.MuteToNodes, FaultKind.CutControllerPort];
        FaultKind second = AreApart(seed) && random.Below(2) == 0 ? FaultKind.Stop : FaultKind.ResetConnections;
        Fault[] faults = OutageOf(seed) switch
        {
            Outage.OneNodeCut => [new(atMs, cuts[random.Below(cuts.Length)], target, random.Between(800, 12_000))],
            Outage.GroupsCut => [new(atMs, FaultKind.CutGroups, target, random.Between(800, 5000))],
            Outage.BrokersRefuse =>
            [
                new(atMs, FaultKind.RejectBrokerPort, target, 3000),
                new(atMs + random.Between(1, 1500), second, Target.ActiveController, 2000),
            ],
            Outage.ControllerRefuses =>
                [new(atMs, FaultKind.RejectControllerPort, Target.ActiveController, random.Between(300, 800))],
            Outage.PowerCut => [new(atMs, FaultKind.KillMachine, target, random.Between(2000, 4000))],
            _ => [new(atMs, FaultKind.KillProcess, target, 2000)],
        };
        int durationMs = faults.Max(fault => fault.AtMs + fault.DurationMs) + AftermathMs;
        return new Scenario(seed, random.Below(3) == 0 ? 5 : 3, durationMs, faults);
    }

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        world.Network.HasTcpPauses = true;
        ClusterSetup setup = new(world, mustPart: AreApart(scenario.Seed))
        {
            HasDefaultTimeouts = static _ => true,
            More = new Dictionary<string, string>
            {
                ["replica.lag.time.max.ms"] = "30000",
                ["leader.imbalance.check.interval.seconds"] = "2",
            },
        };
        Outage outage = OutageOf(scenario.Seed);
        ClusterRun run = new(world, setup, (machines, acknowledged) => new OutageWriters(world, machines, acknowledged)
        {
            LongestStopMs = outage switch
            {
                Outage.GroupsCut or Outage.BrokersRefuse when setup.ArePartedRoles => 700,
                Outage.ControllerRefuses => 700,
                Outage.PowerCut or Outage.Kill => 3000,
                _ => null,
            },
        });
        if (scenario.Faults is [var first, ..])
        {
            world.After(first.AtMs - 1, () => new OutageChecker(world, run.Machines, outage, first).Start());
        }

        return run.Run();
    }

    private static Outage OutageOf(ulong seed) => (Outage)(seed % (ulong)Kinds);

    private static bool AreApart(ulong seed) => seed / (ulong)Kinds % 2 == 0;
}
