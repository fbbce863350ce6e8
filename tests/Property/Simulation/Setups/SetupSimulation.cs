using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Setups;

/// <summary>Simulates a cluster in which each connection between nodes takes seconds to set up. That does not heal with
/// the other faults: the cluster must finish its work in spite of it.</summary>
internal sealed class SetupSimulation : ISimulation
{
    private const int ShortestMs = 20_000;
    private const int LongestMs = 30_000;

    public string Name => "setups";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, ShortestMs, LongestMs);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        var world = new SimWorld(scenario, isVerbose);

        // Around the quorum's request timeout of 2 s, and in some runs beyond the first limit of the setup.
        int delayMs = world.Rng.Between(1500, SlowTransport.FirstLimitMs + 500);
        var run = new ClusterRun(
            world,
            new ClusterSetup(world, mayPart: true),
            (_, acknowledged) => new ClusterClients(world, scenario.NodeCount, acknowledged));
        foreach (ClusterMachine machine in run.Machines)
        {
            machine.NewTransport = process =>
                new SlowTransport(process, delayMs, new SimLoggerFactory(machine, world).CreateLogger("transport"));
        }

        return run.Run();
    }
}
