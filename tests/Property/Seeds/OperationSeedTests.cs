using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Operations;
using KRaftSharp.Tests.Property.Simulation.Tests;

namespace KRaftSharp.Tests.Property.Seeds;

/// <summary>Regression seeds of the operator simulation, each with its cause.</summary>
[Trait("Category", "Slow")]
public sealed class OperationSeedTests
{
    private readonly OperationSimulation _simulation = new();

    /// <summary>A paused follower caught up, fetched and was killed in the same instant. The leader correctly counted
    /// the fetch, but the checker used the earlier log end.</summary>
    [Fact]
    public void Seed7697240579500_FollowerCatchesUpAndDiesAtOnce_CountsWithItsLastEnd() => SimulationAssert.Passes(
        _simulation,
        new Scenario(7_697_240_579_500, 3, 10_000,
        [
            new Fault(4132, FaultKind.BreakConnections, Target.PartitionLeader, 1173),
            new Fault(9014, FaultKind.SlowNode, Target.Node1, 219),
            new Fault(9519, FaultKind.Pause, Target.ActiveController, 708),
        ]));

    /// <summary>An isolated leader acknowledged a kraft.version upgrade before it was committed, and then lost it.
    /// Later voter changes failed.</summary>
    [Fact]
    public void Seed9836397062201_KRaftVersionRaisedByADeposedLeader_IsNotCalledDone() => SimulationAssert.Passes(
        _simulation,
        new Scenario(
            9_836_397_062_201, 3, 9000, [new Fault(2105, FaultKind.Isolate, Target.PartitionFollower, 2670)]));

    /// <summary>A leader removed both other voters and committed alone, but the checker still counted three
    /// voters.</summary>
    [Fact]
    public void Seed9836397062256_OnlyVoterLeft_CommitsAlone() => SimulationAssert.Passes(
        _simulation,
        new Scenario(9_836_397_062_256, 3, 9000,
        [
            new Fault(1688, FaultKind.Deafen, Target.ActiveController, 620),
            new Fault(1905, FaultKind.Isolate, Target.Node2, 4941),
            new Fault(5318, FaultKind.Overtake, Target.ActiveController, 69),
        ]));

    /// <summary>A stale leader rejected a sequence number because it lacked the new leader's batches. The model mistook
    /// that for data loss; real clients retry.</summary>
    [Fact]
    public void Seed343520557241_DeposedLeaderRefusesASequence_IsNoLoss() => SimulationAssert.Passes(
        _simulation,
        new Scenario(343_520_557_241, 3, 15_000,
        [
            new Fault(4984, FaultKind.BreakConnections, Target.PartitionFollower, 622),
            new Fault(7985, FaultKind.CutOneLink, Target.PartitionFollower, 11_767),
        ]));
}
