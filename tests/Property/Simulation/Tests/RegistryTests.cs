using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Registries;
using KRaftSharp.Tests.Property.Simulation.Runs;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The invariants of the schema registry, on whole nodes.</summary>
[Trait("Category", "Slow")]
public sealed class RegistryTests
{
    private readonly RegistrySimulation _simulation = new();

    [Fact]
    public void Registry_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(_simulation, 1, 8, minAcknowledged: 20);

    [Fact]
    public void Validation_FixedSeeds_BreakNoInvariant() =>
        SimulationAssert.Seeds(new ValidationSimulation(), 1, 6, minAcknowledged: 20);

    [Fact]
    public void Validation_SameSeedTwice_GivesTheSameTrace() => SimulationAssert.Repeats(new ValidationSimulation(), 7);

    [Fact]
    public void Validation_ThatOnlyReports_IsFound() => Assert.Contains(
        new ValidationSimulation { Mode = "report" }.Run(new Scenario(1, 3, 5000, []), false).Violations,
        found => found.StartsWith(ValidationWorkload.NoInvalidRecord, StringComparison.Ordinal));

    [Fact]
    public void Registry_SameSeedTwice_GivesTheSameTrace() => SimulationAssert.Repeats(_simulation, 7);

    [Fact]
    public void Registry_KilledAtEachStepOfAWrite_BreaksNoInvariant()
    {
        foreach (CommitStep step in Enum.GetValues<CommitStep>().Where(step => step >= CommitStep.SchemaSent))
        {
            Fault kill = new(2000, FaultKind.KillAtCommitStep, Target.Node0, 300, step);
            RunResult result = _simulation.Run(
                new Scenario((ulong)step, 3, 8000, [kill, kill with { AtMs = 4000 }, kill with { AtMs = 6000 }]),
                false);

            Assert.False(result.HasFailed, result.HasFailed ? FailureReport.Of(_simulation, result) : null);
            Assert.True(result.CrashedAt.GetValueOrDefault(step) > 0, $"no write reached {step}");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Registry_WriterKilled_DelaysNoRegistrationByASecond(ulong seed)
    {
        List<long> durations = [];

        SimulationAssert.Passes(
            new RegistrySimulation { OnRegistration = durations.Add },
            new Scenario(seed, 3, 6000, [new(3000, FaultKind.KillProcess, Target.PartitionLeader, 3000)]));

        Assert.InRange(durations.Max(), 1, 999);
    }

    [Fact]
    public void Registry_AppendsWithoutAnExpectedOffset_AreFound() => Assert.Contains(
        new RegistrySimulation { AppendsAnywhere = true }.Run(new Scenario(1, 3, 5000, []), false).Violations,
        found => found.StartsWith(RegistryWorkload.OneSchemaPerId, StringComparison.Ordinal));
}
