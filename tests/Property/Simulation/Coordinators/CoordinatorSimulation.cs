using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Coordinators;

/// <summary>Simulates groups and transactions, under the fault model of <see cref="ClusterFaults"/>.</summary>
internal sealed class CoordinatorSimulation : ISimulation
{
    private const int ShortestMs = 6000;
    private const int LongestMs = 12_000;

    public string Name => Reassigns ? "moves" : "coordinators";

    /// <summary>True to also reassign replicas, including those of the internal topics.</summary>
    public bool Reassigns { get; init; }

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, ShortestMs, LongestMs, DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        var world = new SimWorld(scenario, isVerbose) { Reassigns = Reassigns, IsDurable = true };
        return new ClusterRun(
            world,
            new ClusterSetup(world, hasCoordinators: true, mayPart: true) { HasSpareCores = world.DrawsSpareCores },
            (machines, acknowledged) => new CoordinatorClients(world, machines, acknowledged)).Run();
    }

    /// <summary>Draws a fault with a bias towards killing coordinators.</summary>
    public static Fault DrawFault(Prng random, int nodes, int durationMs)
    {
        Fault fault = Scenario.DrawFault(random, nodes, durationMs);
        FaultKind kind = random.Below(12) switch
        {
            < 5 => FaultKind.KillAtCommitStep,
            < 7 => FaultKind.KillProcess,
            7 => FaultKind.KillAllProcesses,
            _ => fault.Kind,
        };
        Target target = random.Below(4) switch
        {
            0 => Target.GroupCoordinator,
            1 => Target.TransactionCoordinator,
            _ => fault.Target,
        };
        CommitStep? step = kind == FaultKind.KillAtCommitStep
            ? (CommitStep)random.Below((int)CommitStep.OffsetsSent)
            : null;
        return fault with { Kind = kind, Target = target, Step = step };
    }

    /// <summary>Returns a scenario that only kills, repeatedly, at one commit step.</summary>
    public static Scenario KillingAt(CommitStep step) => new(
        (ulong)step + 1,
        NodeCount: 3,
        DurationMs: 7000,
        [.. Enumerable.Range(0, 4).Select(i =>
            new Fault(2000 + (1100 * i), FaultKind.KillAtCommitStep, Target.Node0, 300, step))]);
}
