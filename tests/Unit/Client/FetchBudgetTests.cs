using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Tests.Unit.Client;

public sealed class FetchBudgetTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void PartitionBytes_OverALongLink_GrowUnlessTheyAreSet()
    {
        Assert.Equal(4 << 20, new FetchBudget(new()).PartitionBytes(1, windowBytes: 4 << 20));
        Assert.Equal(1 << 20, new FetchBudget(new() { MaxPartitionFetchBytes = 1 << 20 }).PartitionBytes(1, 4 << 20));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(50)]
    public void Backlog_WithTheResponsesInFlight_StaysWithinTheLimit(int brokers)
    {
        FetchBudget budget = new(new ConsumerOptions());
        AssignedPartitionState backlog = new(new("t", 0), new ActivePartitions());

        while (budget.MayRefill(backlog))
        {
            budget.HeldBytes += brokers * budget.ResponseBytes(brokers);
        }

        Assert.InRange(budget.HeldBytes, 48 * MiB, 64 * MiB);
    }

    [Theory]
    [InlineData(1, 600_000, 1, 600_000)]
    [InlineData(200, 16_000, 1, 64_000)]
    [InlineData(1, 600_000, MiB, MiB)]
    public void Partition_RequestsWholeBatches_ButNotLessThanItWaitsFor(int backlogs, int batch, int min, int expected)
    {
        FetchBudget budget = new(new ConsumerOptions { FetchMinBytes = min });
        budget.NoteBatch(batch);

        Assert.Equal(expected, budget.PartitionBytes(backlogs));
    }
}
