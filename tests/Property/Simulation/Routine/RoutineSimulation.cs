using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Routine;

/// <summary>Simulates a cluster without any fault, in which an operator works. The other workloads ask what is lost
/// after a fault; this one asks what is refused without one.</summary>
internal sealed class RoutineSimulation : ISimulation
{
    public string Name => "routine";

    public Scenario Draw(ulong seed) => new(seed, NodeCount: 4, DurationMs: 20_000, Faults: []);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        ClusterSetup setup = new(world, hasCoordinators: true, mayPart: true)
        {
            SecondDirectory = RoutineWork.SecondDirectory,
            More = new Dictionary<string, string>
            {
                // A throttle lets the first fetch pass, and that must not be enough for a whole log.
                ["replica.fetch.max.bytes"] = "1000",
                ["replica.fetch.response.max.bytes"] = "100000",
            },
        };
        return new ClusterRun(
            world, setup, (machines, acknowledged) => new RoutineClients(world, machines, acknowledged)).Run();
    }
}
