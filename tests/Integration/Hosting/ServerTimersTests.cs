using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Integration.Hosting;

public sealed class ServerTimersTests
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private static ServerTimers Time => ServerTimers.Shared;

    [Fact]
    public async Task Change_ToAnEarlierTime_FiresInThePoolAndNotEarly()
    {
        TaskCompletionSource<(long At, bool IsInPool)> fired = new();
        using ITimer timer = Time.CreateTimer(
            _ => fired.SetResult((Time.GetTimestamp(), Thread.CurrentThread.IsThreadPoolThread)), null,
            TimeSpan.MaxValue, Never);
        await Task.Delay(Soon, Time).WaitAsync(WaitLimit);
        long changedAt = Time.GetTimestamp();

        Assert.True(timer.Change(Soon, Never));

        (long at, bool isInPool) = await fired.Task.WaitAsync(WaitLimit);
        Assert.True(isInPool);
        Assert.InRange(Time.GetElapsedTime(changedAt, at), Soon - TimeSpan.FromMicroseconds(1), WaitLimit);
    }

    [Fact]
    public async Task Timer_WithAPeriod_RepeatsUntilItIsDisposed()
    {
        TaskCompletionSource third = new();
        int calls = 0;
        ITimer timer = Time.CreateTimer(
            _ => (Interlocked.Increment(ref calls) == 3 ? third : null)?.SetResult(), null, TimeSpan.Zero, Soon);

        await third.Task.WaitAsync(WaitLimit);
        await timer.DisposeAsync();

        Assert.False(timer.Change(Soon, Soon));
    }

    [Fact]
    public async Task Timers_FromManyThreadsAmongCanceledOnes_AllFire()
    {
        await Task.WhenAll(Enumerable.Range(0, 2000).Select(index => Task.Run(async () =>
        {
            using ITimer canceled = Time.CreateTimer(_ => { }, null, TimeSpan.FromMilliseconds(index % 7), Never);
            Task delay = Task.Delay(TimeSpan.FromMilliseconds(1 + (index % 5)), Time);
            canceled.Change(Never, Never);
            await delay;
        }))).WaitAsync(WaitLimit);
    }
}
