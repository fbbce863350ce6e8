using KRaftSharp.Tests.Property.Simulation.Consumers;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Shares;
using KRaftSharp.Tests.Property.Simulation.Tests;

namespace KRaftSharp.Tests.Property.Seeds;

/// <summary>Regression seeds of the consumer group simulation, each with its cause.</summary>
[Trait("Category", "Slow")]
public sealed class ClientGroupSeedTests
{
    /// <summary>A coordinator assigned partitions while its wall clock was ahead. After the clock was corrected,
    /// reassignment waited for that future time, even with an assignment interval of 0.</summary>
    [Fact]
    public void Seed90028_ClockBackAfterAnAssignment_ConsumersAreAssignedAnew() => SimulationAssert.Passes(
        new ConsumerSimulation(),
        new Scenario(90028, 3, 8024, [new Fault(7024, FaultKind.ClockJump, Target.PartitionLeader, 424)]));

    /// <summary>The same with share groups.</summary>
    [Fact]
    public void Seed76_ClockBackAfterAnAssignment_ShareMembersAreAssignedAnew() => SimulationAssert.Passes(
        new ShareSimulation(),
        new Scenario(76, 3, 9987,
        [
            new Fault(4780, FaultKind.FailedFlush, Target.TransactionCoordinator, 2111),
            new Fault(4989, FaultKind.KillProcess, Target.PartitionLeader, 824),
            new Fault(8987, FaultKind.ClockJump, Target.Node2, 159),
        ]));

    /// <summary>The same after all nodes had died; it failed while share groups had an assignment interval.</summary>
    [Fact]
    public void Seed90028_ClockBackAfterAnAssignment_ShareMembersAreAssignedAnew() => SimulationAssert.Passes(
        new ShareSimulation(),
        new Scenario(90028, 3, 12_000,
        [
            new Fault(2953, FaultKind.KillAllProcesses, Target.Node0, 2868),
            new Fault(7024, FaultKind.ClockJump, Target.PartitionLeader, 849),
        ]));

    /// <summary>A static cooperative member revoked partitions and restarted before the second round. It rejoined the
    /// same generation, and the revoked partitions stayed unassigned.</summary>
    [Fact]
    public void Seed7697240579416_StaticMemberRestartedBetweenRounds_ItsPartitionsReachTheirNextOwner() =>
        SimulationAssert.Passes(
            new ConsumerSimulation(),
            new Scenario(7697240579416, 3, 8000,
            [
                new Fault(3121, FaultKind.Mute, Target.ActiveController, 1736),
                new Fault(4422, FaultKind.KillAtCommitStep, Target.Node0, 3660, CommitStep.GenerationReplicated),
            ]));

    /// <summary>A node that missed a compaction replicated the compacted batches, and the checker reported a
    /// divergence.</summary>
    [Fact]
    public void Seed9571326105573_NodeComesBackAfterACompaction_HasTheSameLog() => SimulationAssert.Passes(
        new ShareSimulation(),
        new Scenario(9571326105573, 3, 13_000,
        [
            new Fault(5730, FaultKind.Overtake, Target.ActiveController, 8041),
            new Fault(12_161, FaultKind.FullDisk, Target.TransactionCoordinator, 305),
        ]));

    /// <summary>A consumer delivered records from the new leader during an epoch validation. The validation response
    /// then rewound its position.</summary>
    [Fact]
    public void Seed4718450786004_RecordsComeDuringAValidation_AreNotReadAgain() => SimulationAssert.Passes(
        new ConsumerSimulation(),
        new Scenario(4_718_450_786_004, 3, 4931,
        [
            new Fault(2563, FaultKind.KillAllProcesses, Target.GroupCoordinator, 2052),
            new Fault(3931, FaultKind.ClockJump, Target.Node1, 94),
        ]));
}
