using KRaftSharp.Tests.Property.Simulation.Routine;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>An operator works on a healthy cluster, and each partition goes on taking writes.</summary>
[Trait("Category", "Slow")]
public sealed class RoutineTests
{
    [Fact]
    public void Routine_FixedSeeds_StopNoPartition() => SimulationAssert.Seeds(new RoutineSimulation(), 1, 4);
}
