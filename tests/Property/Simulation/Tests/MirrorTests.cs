using KRaftSharp.Tests.Property.Simulation.Mirrors;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Two clusters fail in turn: the copy is a beginning of the source's log, or the mirror is stopped.</summary>
[Trait("Category", "Slow")]
public sealed class MirrorTests
{
    [Fact]
    public void Mirrors_FixedSeeds_BreakNoInvariant() => SimulationAssert.Seeds(new MirrorSimulation(), 1, 10);

    [Fact]
    public void Mirrors_SameSeed_Repeat() => SimulationAssert.Repeats(new MirrorSimulation(), 1);
}
