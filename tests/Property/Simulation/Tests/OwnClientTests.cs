using KRaftSharp.History;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.OwnClients;
using KRaftSharp.Tests.Property.Simulation.Runs;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The client invariants, with the real producers, share consumers and admin client.</summary>
[Trait("Category", "Slow")]
public sealed class OwnClientTests
{
    private const int FixedSeeds = 6;
    private readonly OwnClientSimulation _simulation = new();

    [Fact]
    public void Clients_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(_simulation, 1, FixedSeeds, minAcknowledged: 50);

    [Fact]
    public void Clients_GeneratedSchedules_BreakNoInvariant() =>
        SimulationAssert.Generated(_simulation, count: 2, CoordinatorSimulation.DrawFault);

    [Fact]
    public void Clients_SameSeedTwice_GivesTheSameTrace() => SimulationAssert.Repeats(_simulation, 3);

    [Fact]
    public void Clients_GroupCoordinatorKilledBeforeTxnOffsetCommit_CopyExactlyOnce()
    {
        RunResult result = _simulation.Run(CoordinatorSimulation.KillingAt(CommitStep.OffsetsSent), isVerbose: false);

        Assert.False(result.HasFailed, result.HasFailed ? FailureReport.Of(_simulation, result) : null);
        Assert.True(result.CrashedAt.GetValueOrDefault(CommitStep.OffsetsSent) > 0);
    }

    [Fact]
    public void Clients_AbortedRecordsShown_AreFound()
    {
        OwnClientSimulation simulation = new() { ReadsUncommitted = true };
        RunResult result = simulation.Run(simulation.Draw(1), isVerbose: false);
        Assert.Contains(
            result.Violations, found => found.Contains(nameof(AnomalyKind.AbortedRead), StringComparison.Ordinal));
    }
}
