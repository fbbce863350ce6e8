using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>The deadlines of parked requests.</summary>
public sealed class DeadlineWheelTests
{
    private readonly ManualTime _time = new();

    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 600)]
    [InlineData(3, 30_000)] // longer than one turn of the wheel
    public void Waiters_AddedAndCompletedInAnyOrder_ExpireOnceAndOnTime(ulong seed, int maxWaitMs)
    {
        Prng random = new(seed);
        using DeadlineWheel wheel = new(_time);
        List<Waiter> waiters = [];
        for (int i = 0; i < 5000; i++)
        {
            waiters.Add(new Waiter(_time, _time.NowMs + random.Between(1, maxWaitMs)));
            wheel.Add(waiters[i], waiters[i].DueMs);
            _time.Advance(random.Below(8) == 0 ? random.Below(20) : 0);
            waiters[random.Between(Math.Max(0, i - 3), i)].IsDone = true;
        }

        _time.Advance(maxWaitMs + 5);
        Assert.Contains(waiters, static waiter => waiter.LateMs is not null);
        Assert.All(waiters, static waiter => Assert.True(waiter is { IsDone: true, LateMs: null or (>= 0 and <= 5) }));
    }

    private sealed class Waiter(ManualTime time, long dueMs) : IWaiter
    {
        public long DueMs => dueMs;

        public long? LateMs { get; private set; }

        public bool IsDone { get; set; }

        public void Wake() => Assert.Fail("The wheel only expires waiters");

        public void Expire()
        {
            Assert.False(IsDone);
            (IsDone, LateMs) = (true, time.NowMs - dueMs);
        }
    }
}
