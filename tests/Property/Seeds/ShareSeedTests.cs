using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Shares;
using KRaftSharp.Tests.Property.Simulation.Tests;

namespace KRaftSharp.Tests.Property.Seeds;

/// <summary>Regression seeds of the share group simulation, each with its cause.</summary>
[Trait("Category", "Slow")]
public sealed class ShareSeedTests
{
    private readonly ShareSimulation _simulation = new();

    /// <summary>A share partition was reloaded repeatedly and released a record each time. The brokers and the ledger
    /// used different delivery limits.</summary>
    [Fact]
    public void Seed90032_RecordIsGivenBackAgainAndAgain_IsDeliveredNoMoreThanConfigured() => SimulationAssert.Passes(
        _simulation,
        new Scenario(90_032, 5, 14_000,
            [new Fault(9395, FaultKind.LoseAnswers, Target.TransactionCoordinator, 2629)]));

    /// <summary>A share partition was unloaded during a write, and its successor read the older state. Acknowledged
    /// records were delivered again.</summary>
    [Fact]
    public void Seed1233693993872_LetGoOfWhileItWrites_SuccessorReadsAfterThat() => SimulationAssert.Passes(
        _simulation,
        new Scenario(1_233_693_993_872, 3, 10_961,
        [
            new Fault(6415, FaultKind.Deafen, Target.ActiveController, 4013),
            new Fault(9961, FaultKind.Pause, Target.TransactionCoordinator, 306),
        ]));
}
