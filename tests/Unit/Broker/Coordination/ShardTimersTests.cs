using KRaftSharp.Broker.Coordination;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

public sealed class ShardTimersTests
{
    [Theory]
    [InlineData(100, true, 100)]
    [InlineData(39, false, 40)]
    public void TryPostpone_With40MsLeft_MovesTheTimerOnlyToALaterTime(int delayMs, bool isMoved, int firesAfterMs)
    {
        ManualTime time = new();
        using ShardTimers timers = new(time, static operation => operation());
        int fired = 0;
        timers.Set("key", 100, () =>
        {
            fired++;
            return CoordinatorDecision.Nothing;
        });
        time.Advance(60);

        Assert.Equal(isMoved, timers.TryPostpone("key", delayMs));

        time.Advance(firesAfterMs - 1);
        Assert.Equal(0, fired);
        time.Advance(1);
        Assert.Equal((1, false), (fired, timers.TryPostpone("key", delayMs)));
    }
}
