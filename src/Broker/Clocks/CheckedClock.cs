using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Clocks;

/// <summary>The machine's clock, checked against those of the other nodes. Thread-safe.</summary>
internal sealed class CheckedClock(TimeProvider machine) : TimeProvider, IExpiryClock
{
    /// <summary>Null until the node knows the other nodes.</summary>
    public ClockReadings? Readings
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>True if fresh readings have shown that this node's clock is wrong.</summary>
    public bool IsKnownWrong { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long ExpiryMs
    {
        get
        {
            // The clock is read once, so that it cannot jump between the check and the use.
            long nowMs = machine.WallClockMs();
            return Readings?.Confirms(nowMs - machine.MonotonicMs()) == true ? nowMs : TimeExtensions.NothingExpiresMs;
        }
    }

    public override long TimestampFrequency => machine.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => machine.LocalTimeZone;

    public override long GetTimestamp() => machine.GetTimestamp();

    /// <summary>Returns the majority's time if the machine is far behind, because the others would expire whatever
    /// gets its timestamps. A time that is far ahead would stop retention. It is corrected only when it is known to be
    /// wrong: after a sleep it is right, and the readings are old.</summary>
    public override DateTimeOffset GetUtcNow()
    {
        DateTimeOffset now = machine.GetUtcNow();
        return Readings?.LagOf(now.ToUnixTimeMilliseconds() - machine.MonotonicMs()) is long lagMs
            && (lagMs > 0 || IsKnownWrong)
                ? now.AddMilliseconds(lagMs)
                : now;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        machine.CreateTimer(callback, state, dueTime, period);
}
