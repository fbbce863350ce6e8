using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Registries;

/// <summary>Simulates a validated topic with real producers, while versions are registered and nodes fail.</summary>
internal sealed class ValidationSimulation : ISimulation
{
    public string Name => "validation";

    /// <summary>The value of kraftsharp.schema.validation. With "report", the run must find the invalid records.
    /// </summary>
    public string Mode { get; init; } = "payload";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 5000, 10_000, Scenario.DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        return new ClusterRun(
            world, new ClusterSetup(world),
            (machines, acknowledged) => new ValidationWorkload(world, machines, acknowledged, Mode)).Run();
    }
}
