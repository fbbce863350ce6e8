using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Trims;

/// <summary>Simulates DeleteRecords, mostly inside a batch, while replicas move between nodes and between log
/// directories, under the fault model of <see cref="ClusterFaults"/>.</summary>
internal sealed class TrimSimulation : ISimulation
{
    private const int ShortestMs = 8000;
    private const int LongestMs = 15_000;

    public string Name => "trims";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, ShortestMs, LongestMs);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        var world = new SimWorld(scenario, isVerbose);
        var setup = new ClusterSetup(world)
        {
            SecondDirectory = "/more",
            More = new Dictionary<string, string> { ["log.retention.check.interval.ms"] = "2000" },
        };
        return new ClusterRun(
            world, setup, (machines, acknowledged) => new TrimClients(world, setup, machines, acknowledged)).Run();
    }
}
