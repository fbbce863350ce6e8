using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Recovery;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>One wrong clock deletes nothing, and the check of clocks never stops retention for good.</summary>
[Trait("Category", "Slow")]
public sealed class WrongClockTests
{
    private const int ForgottenMs = 310_000;
    private static readonly int[] Brokers = [0, 1, 2];
    private static readonly int[] Nodes = [0, 1, 2, 3, 4, 5];

    [Fact]
    public void OneWrongClock_WithRestartsAndCuts_DeletesNothing()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), 3))
        {
            Prng random = new((ulong)seed);
            ScriptedPartition partition = WithOneRecord(static _ => true);
            int wrong = random.Below(Brokers.Length);
            for (int step = 0; step < 4; step++)
            {
                int other = random.Below(Nodes.Length);
                partition.SetLink(wrong, other, isCut: true);
                partition.SetClock(random.Between(-1000, 3000), wrong);
                partition.SetLink(wrong, other, isCut: false);
                int[] killed = [.. Nodes.Where(_ => random.Below(2) == 0)];
                partition.Kill(killed);
                partition.Start(killed);
                Assert.True(Brokers.All(id => partition.LogOf(id).LogStartOffset == 0), $"seed {seed}, step {step}");
            }

            partition.SetClock(2, Nodes);
            Assert.All(Brokers, id => Assert.Equal(1, partition.LogOf(id).LogStartOffset));
        }
    }

    [Fact]
    public void Start_WithAWrongClock_KeepsRecordsAndProducers()
    {
        ScriptedPartition partition = WithOneRecord(static _ => true);
        partition.Stop(1);
        partition.SetClock(365, 1);
        partition.Start(1);

        Assert.Equal((0, 1), (partition.LogOf(1).LogStartOffset, partition.LogOf(1).Producers.Count));
    }

    [Fact]
    public void Node_CutOffForLong_IsNotItsOwnMajority()
    {
        ScriptedPartition partition = WithOneRecord(static _ => true);
        Array.ForEach(Nodes[1..], other => partition.SetLink(0, other, isCut: true));
        partition.Run(ForgottenMs);
        partition.SetClock(365, 0);

        Assert.Equal(0, partition.LogOf(0).LogStartOffset);
    }

    [Fact]
    public void Retention_HalfOfTheNodesAreGoneForGood_Resumes()
    {
        ScriptedPartition partition = WithOneRecord(static _ => true);
        partition.Kill(1, 2, 3);
        partition.SetClock(2, Nodes);
        Assert.Equal(0, partition.LogOf(0).LogStartOffset);

        partition.Run(ForgottenMs);
        Assert.Equal(1, partition.LogOf(0).LogStartOffset);
    }

    [Fact]
    public void Retention_NoOtherNodeSendsItsTime_UsesTheOwnClock()
    {
        ScriptedPartition partition = WithOneRecord(static id => id == 0);
        partition.SetClock(2, 0);

        Assert.Equal(1, partition.LogOf(0).LogStartOffset);
    }

    private static ScriptedPartition WithOneRecord(Func<int, bool> comparesClocks)
    {
        ScriptedPartition partition = new(comparesClocks: comparesClocks);
        partition.Write("tea", options: new() { ProducerId = 5, ProducerEpoch = 0, BaseSequence = 0 });
        partition.Run(1000);
        return partition;
    }
}
