using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Consumers;
using KRaftSharp.Tests.Property.Simulation.Quorum;
using KRaftSharp.Tests.Property.Simulation.Runs;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Proves that the simulator can fail: each planted fault must violate a property within a few
/// seeds.</summary>
[Trait("Category", "Slow")]
public sealed class PlantedFaultTests
{
    private const int MaxSeeds = 60;

    /// <summary>Disables the syncs of one quorum file.</summary>
    [Theory]
    [InlineData("quorum-state", "epoch never decreases", 36)]
    [InlineData(".log", "an elected leader holds all that is committed", 30)]
    public void Quorum_NoSyncBeforeItCounts_IsCaught(string file, string property, int firstSeed) =>
        AssertCaught(new QuorumSimulation { NeverSynced = file }, property, firstSeed);

    [Theory]
    [InlineData((int)ConsumerFault.CommitsAhead, "PollSkip")]
    [InlineData((int)ConsumerFault.TwoOwners, "a partition has at most one owner")]
    public void Consumers_Mistake_IsCaught(int fault, string property) =>
        AssertCaught(new ConsumerSimulation { PlantedFault = (ConsumerFault)fault }, property);

    [Fact]
    public void Durable_RecordsAreNotFlushed_IsCaught() => AssertCaught(
        new DurableSimulation { FlushMessages = "100" }, "a broker joins an ISR only after catching up");

    private static void AssertCaught(ISimulation simulation, string property, int firstSeed = 0) =>
        PlantedFaultAssert.CaughtBy(
            property, MaxSeeds,
            seed => string.Join('\n', simulation.Run(simulation.Draw(seed + 1), isVerbose: false).Violations),
            firstSeed);
}
