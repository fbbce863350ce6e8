using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Clocks;

/// <summary>The machine's clock, checked against those of the other nodes. Thread-safe.</summary>
/// <remarks>A machine whose clock jumps a year ahead would let retention delete all its records at once, and expire
/// offsets and transactional ids. So whatever expires asks for <see cref="ExpiryMs"/>. That is the machine's time only
/// while a majority of the nodes agrees with it (<see cref="ClockReadings"/>). Otherwise it is a time at which nothing
/// has expired. See "Wrong clocks" in docs/operate/operations.md.</remarks>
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

    /// <summary>Returns the machine's time, or the majority's if the machine is far off. A clock that is behind is
    /// corrected at once, because the other nodes would expire whatever gets its timestamps. A clock that is ahead is
    /// corrected only when fresh readings have shown it to be wrong. After the machine has slept, its clock is right
    /// and only the readings are old.</summary>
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
