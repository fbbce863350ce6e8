using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>Simulates a cluster with slow disks, in which all machines often lose power at once.</summary>
internal sealed class DurableSimulation : ISimulation
{
    public string Name => "durable";

    /// <summary>A higher value is a planted fault.</summary>
    public string FlushMessages { get; init; } = "1";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 5000, 12_000, DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        var world = new SimWorld(scenario, isVerbose) { IsDurable = true };
        var setup = new ClusterSetup(world, mayPart: true)
        {
            More = new Dictionary<string, string> { ["log.flush.interval.messages"] = FlushMessages },
        };
        return new ClusterRun(
            world, setup, (_, acknowledged) => new ClusterClients(world, scenario.NodeCount, acknowledged)).Run();
    }

    // Slow disks lengthen the time between a write and its flush. No flush protects against flipped bits.
    private static Fault DrawFault(Prng random, int nodes, int durationMs) =>
        (random.Below(3), Scenario.DrawFault(random, nodes, durationMs)) switch
        {
            (0, var fault) => fault with { Kind = FaultKind.SlowDisk },
            (1, { Kind: not FaultKind.FlipBits } fault) => fault,
            (_, var fault) => fault with { Kind = FaultKind.KillAllMachines, DurationMs = random.Between(10, 500) },
        };
}
