using KRaftSharp.Client.Consumer;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.OwnClients;

/// <summary>Simulates the real producers, transactions, share consumers and admin client.
/// <see cref="Consumers.ConsumerSimulation"/> covers consumer groups.</summary>
internal sealed class OwnClientSimulation : ISimulation
{
    private const int ShortestMs = 6000;
    private const int LongestMs = 12_000;

    /// <summary>A planted fault: the read_committed reader uses read_uncommitted.</summary>
    public bool ReadsUncommitted { get; init; }

    public string Name => "clients";

    public Scenario Draw(ulong seed) =>
        Scenario.FromSeed(seed, ShortestMs, LongestMs, CoordinatorSimulation.DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        var world = new SimWorld(scenario, isVerbose);
        return new ClusterRun(
            world,
            new ClusterSetup(world, hasCoordinators: true) { HasSpareCores = world.DrawsSpareCores },
            (machines, acknowledged) => new OwnClientWorkload(world, machines, acknowledged)
            {
                ReaderIsolation = ReadsUncommitted ? IsolationLevel.ReadUncommitted : IsolationLevel.ReadCommitted,
            }).Run();
    }
}
