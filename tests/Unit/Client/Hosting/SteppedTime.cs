using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>A clock that stands still until the test fires its next timer. Thread-safe.</summary>
internal sealed class SteppedTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<HeldTimer> _timers = [];
    private long _nowMs;

    public override long TimestampFrequency => 1000;

    public int TimerCount
    {
        get
        {
            lock (_lock)
            {
                return _timers.Count;
            }
        }
    }

    public override long GetTimestamp() => Volatile.Read(ref _nowMs);

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddMilliseconds(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        HeldTimer timer = new(this, GetTimestamp() + (long)dueTime.TotalMilliseconds, () => callback(state));
        lock (_lock)
        {
            _timers.Add(timer);
        }

        return timer;
    }

    public void Pass(TimeSpan time) => Interlocked.Add(ref _nowMs, (long)time.TotalMilliseconds);

    /// <summary>Waits for a timer, advances to it and fires it.</summary>
    /// <returns>The time that has passed.</returns>
    public async Task<TimeSpan> FireNextAsync(TimeSpan lateBy = default)
    {
        HeldTimer? next = null;
        await Wait.UntilAsync(() => (next = Earliest()) is not null);
        next!.Dispose();
        long beforeMs = Interlocked.Exchange(ref _nowMs, Math.Max(GetTimestamp(), next.DueMs));
        TimeSpan passed = TimeSpan.FromMilliseconds(GetTimestamp() - beforeMs);
        Pass(lateBy);
        next.Fire();
        return passed;
    }

    /// <summary>Fires each next timer, late by some time, until a condition holds.</summary>
    public async Task FireUntilAsync(Func<bool> holds, TimeSpan lateBy)
    {
        for (int fired = 0; !holds(); fired++)
        {
            Assert.True(fired < 100, "the timers do not lead to the condition");
            await Wait.UntilAsync(() => holds() || Earliest() is not null);
            if (!holds())
            {
                await FireNextAsync(lateBy);
            }
        }
    }

    private HeldTimer? Earliest()
    {
        lock (_lock)
        {
            return _timers.MinBy(timer => timer.DueMs);
        }
    }

    private sealed class HeldTimer(SteppedTime time, long dueMs, Action fire) : ITimer
    {
        public long DueMs => dueMs;

        public void Fire() => fire();

        public bool Change(TimeSpan dueTime, TimeSpan period) => throw new NotSupportedException();

        public void Dispose()
        {
            lock (time._lock)
            {
                time._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
