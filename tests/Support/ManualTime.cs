using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests;

/// <summary>A manual clock. Timers fire in order while it is advanced.</summary>
internal sealed class ManualTime(long nowMs = 1_000_000) : TimeProvider, IExpiryClock
{
    private readonly List<ManualTimer> _timers = [];

    public long NowMs { get; private set; } = nowMs;

    /// <summary>False for a clock that no majority confirms.</summary>
    public bool IsConfirmed { get; set; } = true;

    /// <summary>True to reject the timers that the system's clock rejects, and to fail if timers fire without end.
    /// </summary>
    public bool IsStrict { get; set; }

    public long FiredCount { get; private set; }

    public long ExpiryMs => IsConfirmed ? NowMs : TimeExtensions.NothingExpiresMs;

    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => NowMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddMilliseconds(NowMs);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ManualTimer timer = new(this, callback, state);
        _timers.Add(timer);
        timer.Change(dueTime, period);
        return timer;
    }

    public void Advance(long ms)
    {
        long end = NowMs + ms;
        for (long before = FiredCount; FirstDueBy(end) is { } next; FiredCount++)
        {
            if (IsStrict && FiredCount - before > 1000 * ms)
            {
                throw new InvalidOperationException("The timers are in a busy loop");
            }

            NowMs = Math.Max(NowMs, next.DueMs);
            next.Fire();
        }

        NowMs = end;
    }

    // Without LINQ, because tests call this millions of times.
    private ManualTimer? FirstDueBy(long end)
    {
        ManualTimer? first = null;
        foreach (ManualTimer timer in _timers)
        {
            if (timer.DueMs <= end && (first is null || timer.DueMs < first.DueMs))
            {
                first = timer;
            }
        }

        return first;
    }

    private sealed class ManualTimer(ManualTime time, TimerCallback callback, object? state) : ITimer
    {
        private long _periodMs;

        public long DueMs { get; private set; } = long.MaxValue;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (time.IsStrict && !(IsInRange(dueTime) && IsInRange(period)))
            {
                throw new ArgumentOutOfRangeException(nameof(dueTime), $"No timer takes {dueTime} and {period}");
            }

            _periodMs = (long)period.TotalMilliseconds;
            DueMs = dueTime == Timeout.InfiniteTimeSpan
                ? long.MaxValue
                : time.NowMs + (long)Math.Ceiling(dueTime.TotalMilliseconds);
            return true;
        }

        public void Fire()
        {
            DueMs = _periodMs > 0 ? DueMs + _periodMs : long.MaxValue;
            callback(state);
        }

        public void Dispose() => time._timers.Remove(this);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private static bool IsInRange(TimeSpan delay) => (long)delay.TotalMilliseconds is >= -1 and < uint.MaxValue;
    }
}
