using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.OwnClients;
using KRaftSharp.Tests.Property.Simulation.Tests;

namespace KRaftSharp.Tests.Property.Seeds;

/// <summary>Regression seeds of the client simulation, each with its cause.</summary>
[Trait("Category", "Slow")]
public sealed class OwnClientSeedTests
{
    private readonly OwnClientSimulation _simulation = new();

    /// <summary>A share member's session expired while too few replicas were in sync to write its removal. The write
    /// was not retried, so its partitions stayed unread.</summary>
    [Fact]
    public void Seed92018_SessionEndsWhileNothingCanBeWritten_ShareMemberIsFencedLater() => SimulationAssert.Passes(
        _simulation,
        new Scenario(92_018, 5, 11_000,
        [
            new Fault(1536, FaultKind.KillProcess, Target.ActiveController, 1829),
            new Fault(3218, FaultKind.KillAtCommitStep, Target.Node0, 5549, CommitStep.GenerationReplicated),
            new Fault(7091, FaultKind.KillAtCommitStep, Target.Node0, 10_465, CommitStep.OffsetsWritten),
            new Fault(10_140, FaultKind.SlowDisk, Target.Node2, 1111),
            new Fault(10_765, FaultKind.KillAtCommitStep, Target.Node0, 1212, CommitStep.DecisionReplicated),
        ]));

    /// <summary>
    /// The copiers' group was assigned while the wall clock was an hour ahead, so new members got nothing for an hour.
    /// It failed while groups had an assignment interval here, which Kafka also measures by the wall clock.
    /// </summary>
    [Fact]
    public void Seed93054_ClockBackAfterAnAssignment_CopiersContinue() => SimulationAssert.Passes(
        _simulation, new Scenario(93_054, 5, 6000, [new Fault(4775, FaultKind.ClockJump, Target.Node3, 88)]));

    /// <summary>A producer's first batch was rejected for lack of replicas and its second was accepted, because a
    /// broker accepts any sequence from an unknown producer.</summary>
    [Fact]
    public void Seed1233693994039_FirstBatchIsRefused_SecondWaitsForIt() => SimulationAssert.Passes(
        _simulation,
        new Scenario(1_233_693_994_039, 5, 10_000,
        [
            new Fault(2152, FaultKind.KillProcess, Target.GroupCoordinator, 3033),
            new Fault(4663, FaultKind.KillProcess, Target.TransactionCoordinator, 5981),
            new Fault(5057, FaultKind.KillAllProcesses, Target.Node2, 2220),
            new Fault(5137, FaultKind.KillAtCommitStep, Target.Node0, 1504) { Step = CommitStep.TransactionWritten },
            new Fault(9946, FaultKind.FullDisk, Target.TransactionCoordinator, 63),
        ]));
}
