using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Tests;

namespace KRaftSharp.Tests.Property.Seeds;

/// <summary>Regression seeds of the cluster simulation, each with its cause.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterSeedTests
{
    private readonly ClusterSimulation _simulation = new();

    /// <summary>A leader restarted after a power loss before it was fenced, and kept leading in its old epoch with a
    /// shortened log.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void LeaderBackAtOnceAfterPowerLoss_DoesNotLeadWithWhatIsLeft(ulong seed) => SimulationAssert.Passes(
        _simulation,
        new Scenario(seed, 3, 7000, [new Fault(5000, FaultKind.KillMachine, Target.PartitionLeader, 50)]));

    /// <summary>The active controller's shutdown hung when its successor was elected before all voters were
    /// notified.</summary>
    [Fact]
    public void ActiveControllerStops_SuccessorIsElectedFirst_ShutdownEnds() => SimulationAssert.Passes(
        _simulation,
        new Scenario(46, 3, 3558, [new Fault(2558, FaultKind.Stop, Target.ActiveController, 60)]));

    /// <summary>After a failed sync the node kept running with a log that returned only errors.</summary>
    [Fact]
    public void Seed1014_SyncFails_NodeStops() => SimulationAssert.Passes(
        _simulation,
        new Scenario(1014, 3, 10_239, [new Fault(9239, FaultKind.FailedFlush, Target.Node1, 1296)]));

    /// <summary>A follower truncated, appended and lost power. Truncated records reappeared between the new leader's
    /// records.</summary>
    [Fact]
    public void Seed4718450786384_PowerLostAfterATruncation_BringsNothingBack() => SimulationAssert.Passes(
        new ClusterSimulation { Reassigns = true },
        new Scenario(4_718_450_786_384, 3, 12_000,
        [
            new Fault(5743, FaultKind.Isolate, Target.Node0, 1947),
            new Fault(6898, FaultKind.FlipBits, Target.Node1, 1103),
            new Fault(7374, FaultKind.KillProcess, Target.Node2, 932),
            new Fault(9022, FaultKind.Overtake, Target.PartitionLeader, 2318),
            new Fault(11_641, FaultKind.KillMachine, Target.Node1, 54),
        ]));

    /// <summary>A scheduled power loss fired after the other replica had died. The fault model allows only one of the
    /// two at a time.</summary>
    [Fact]
    public void Seed4718450786205_OtherReplicaDiesBeforePowerIsLost_OnlyTheProcessDies() => SimulationAssert.Passes(
        new ClusterSimulation { Reassigns = true },
        new Scenario(4_718_450_786_205, 3, 6946,
        [
            new Fault(5878, FaultKind.FailedFlush, Target.ActiveController, 163),
            new Fault(5946, FaultKind.KillMachineMidWrite, Target.Node2, 69),
        ]));

    /// <summary>A stale leader reported a newer offset as out of range, and the model mistook that for data
    /// loss.</summary>
    [Fact]
    public void Seed5632634247853_DeposedLeaderLacksAnOffset_IsNoLoss() => SimulationAssert.Passes(
        new ClusterSimulation { Reassigns = true },
        new Scenario(5_632_634_247_853, 5, 10_000,
        [
            new Fault(1831, FaultKind.CutOneLink, Target.PartitionLeader, 11_737),
            new Fault(2965, FaultKind.Mute, Target.Node0, 10_513),
            new Fault(8488, FaultKind.CutOneLink, Target.Node4, 588),
            new Fault(9036, FaultKind.FullDisk, Target.Node1, 54),
        ]));
}
