using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Balancing;

/// <summary>Simulates the automatic mode while a broker joins and another stays dead, under the fault model of
/// <see cref="ClusterFaults"/>.</summary>
internal sealed class BalanceSimulation : ISimulation
{
    private const int ShortestMs = 12_000;
    private const int LongestMs = 20_000;

    public string Name => "balance";

    /// <summary>A planted fault: the operator never allows healing.</summary>
    public bool NeverHeals { get; init; }

    public Scenario Draw(ulong seed) =>
        Scenario.FromSeed(seed, ShortestMs, LongestMs) is var drawn && drawn.NodeCount > 3
            ? drawn
            : drawn with { NodeCount = 4 };

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        BalanceStory? story = null;
        ClusterRun run = new(
            world, new ClusterSetup(world, mayPart: true),
            (brokers, acknowledged) => story = new BalanceStory(world, brokers, acknowledged, NeverHeals));
        foreach (ClusterMachine machine in run.Machines)
        {
            machine.Launched = story!.Attach;
        }

        return run.Run();
    }
}
