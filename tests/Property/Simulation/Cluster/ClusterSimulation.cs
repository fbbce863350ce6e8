using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>Simulates whole nodes with clients, under the fault model of <see cref="ClusterFaults"/>.</summary>
internal sealed class ClusterSimulation : ISimulation
{
    private const int ShortestMs = 5000;
    private const int LongestMs = 12_000;

    public string Name => Reassigns ? "reassignments" : IsDurable ? "cluster" : "unflushed";

    /// <summary>False for the fault model without flushes.</summary>
    public bool IsDurable { get; init; } = true;

    /// <summary>True when the administrator moves replicas, too.</summary>
    public bool Reassigns { get; init; }

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, ShortestMs, LongestMs);

    public RunResult Run(Scenario scenario, bool isVerbose) =>
        Run(new SimWorld(scenario, isVerbose) { Reassigns = Reassigns, IsDurable = IsDurable, Flushes = IsDurable });

    private static RunResult Run(SimWorld world) => new ClusterRun(
        world,
        new ClusterSetup(world, mayPart: true) { HasSpareCores = world.DrawsSpareCores },
        (_, acknowledged) => new ClusterClients(world, world.Scenario.NodeCount, acknowledged)).Run();
}
