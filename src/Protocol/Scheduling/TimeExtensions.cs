namespace KRaftSharp.Protocol.Scheduling;

/// <summary>Helpers for reading the injected clock and setting its timers.</summary>
public static class TimeExtensions
{
    /// <summary>A time before all timestamps, at which nothing has expired.</summary>
    public const long NothingExpiresMs = -1;

    private const long MaxTimerMs = uint.MaxValue - 1;

    /// <summary>Returns milliseconds since the Unix epoch. It can jump, so use it only for timestamps.</summary>
    public static long WallClockMs(this TimeProvider time) => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the wall clock, or <see cref="NothingExpiresMs"/> while it may be wrong. Use it for every
    /// deletion by age.</summary>
    public static long ExpiryClockMs(this TimeProvider time) =>
        time is IExpiryClock clock ? clock.ExpiryMs : time.WallClockMs();

    /// <summary>Returns monotonic milliseconds, for deadlines and durations.</summary>
    public static long MonotonicMs(this TimeProvider time) => time.MonotonicMs(time.GetTimestamp());

    /// <summary>Converts a timestamp of the clock to milliseconds.</summary>
    public static long MonotonicMs(this TimeProvider time, long timestamp) =>
        (long)(timestamp * (1000.0 / time.TimestampFrequency));

    /// <summary>Waits, and resumes inside the timer's callback, so that a simulated clock controls the order.</summary>
    public static async Task DelayAsync(this TimeProvider time, long delayMs)
    {
        TaskCompletionSource elapsed = new();
        using ITimer timer = time.CreateTimer(
            _ => elapsed.TrySetResult(), null, TimerDelay(delayMs), Timeout.InfiniteTimeSpan);
        await elapsed.Task;
    }

    /// <summary>Adds a duration to a time. Users write the largest long for "for ever", and a plain sum would then
    /// overflow into the past. This one ends at the largest long, which no clock reaches.</summary>
    public static long After(long timeMs, long durationMs) =>
        timeMs > 0 && durationMs > long.MaxValue - timeMs ? long.MaxValue : timeMs + durationMs;

    /// <summary>Caps a configured delay at the timer limit of 49 days.</summary>
    public static TimeSpan TimerDelay(long ms) => TimeSpan.FromMilliseconds(Math.Min(ms, MaxTimerMs));
}
