using KRaftSharp.Broker.Network.Scheduling;

namespace KRaftSharp.Tests.Unit.Broker.Network;

public sealed class PoolReserveTests
{
    private readonly PoolReserve _reserve = new(16);

    [Fact]
    public void Check_BusyPoolThatCompletesWork_DoesNotGrow()
    {
        for (int completed = 0; completed < 100; completed++)
        {
            Assert.False(_reserve.Check(completed, waitingItems: 1000, threads: 16));
        }
    }

    [Fact]
    public void Check_AllThreadsBlocked_GrowsUntilWorkCompletesAndShrinksLater()
    {
        Assert.False(_reserve.Check(5, waitingItems: 1, threads: 16));
        Assert.True(_reserve.Check(5, waitingItems: 1, threads: 16));
        Assert.True(_reserve.Check(5, waitingItems: 1, threads: 32));
        Assert.Equal(48, _reserve.MinThreads);

        Assert.False(_reserve.Check(6, waitingItems: 0, threads: 48));
        Assert.Single(Enumerable.Range(7, 1000), completed => _reserve.Check(completed, waitingItems: 0, threads: 2));
        Assert.Equal(16, _reserve.MinThreads);
    }
}
