using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Testing.Clock;

namespace KRaftSharp.Testing;

/// <summary>The clock of a test cluster. It runs in real time, and a test can also advance it.</summary>
/// <remarks>It drives the timeouts, sessions, retention and timestamps of the cluster and of the clients that the
/// cluster creates. Only their socket request timeouts use the system clock. Thread-safe.</remarks>
public sealed class TestClock : TimeProvider, IDisposable
{
    // Advancing the clock pauses in real time between its steps, so that requests can complete. While a heartbeat is
    // late, each step pauses for up to LatePauseMs more. That keeps alive a client that runs on the system clock: the
    // last two thirds of a 45 s session then take more real time than the client's heartbeat interval of 3 s.
    private const int StepsPerPause = 5;
    private const int LatePauseMs = 7;
    private const int FinalPauseMs = 4;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FinalStretch = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly SortedSet<TestTimer> _armed = new(Comparer<TestTimer>.Create(static (one, other) =>
        one.DueAt != other.DueAt ? one.DueAt.CompareTo(other.DueAt) : one.Order.CompareTo(other.Order)));
    private readonly long _startedAt = System.GetTimestamp();
    private readonly ITimer _wake;
    private DateTimeOffset _startTime;
    private long _moved;
    private long _timers;
    private bool _isDisposed;

    internal TestClock(DateTimeOffset startTime)
    {
        _startTime = startTime;
        _wake = System.CreateTimer(
            static clock => ((TestClock)clock!).FireDue(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Ticks of 100 ns.</summary>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    internal HeartbeatMonitor Heartbeats { get; } = new();

    public override long GetTimestamp() =>
        System.GetElapsedTime(_startedAt).Ticks + Interlocked.Read(ref _moved);

    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            return _startTime.AddTicks(GetTimestamp());
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        TestTimer timer = new(this, callback, state, Interlocked.Increment(ref _timers));
        Arm(timer, dueTime, period);
        return timer;
    }

    /// <summary>Advances the clock in small steps. Timers fire in order, and live members can send
    /// heartbeats.</summary>
    /// <remarks>Ten minutes take a few seconds; the clock slows down while a heartbeat is late. A group member that
    /// does not heartbeat loses its session, an open transaction times out, a pending record is sent or fails. To make
    /// records old use <see cref="ShiftWallClock"/>.</remarks>
    public async Task AdvanceAsync(TimeSpan by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        // A thread of its own, because Task.Delay cannot wait for less than a tick of the system's coarse clock.
        await Task.Factory.StartNew(
            () => Advance(by), CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default);
    }

    /// <summary>Moves the wall clock forward or back without affecting timers. Use it to age existing
    /// records.</summary>
    public void ShiftWallClock(TimeSpan by)
    {
        lock (_gate)
        {
            _startTime += by;
        }
    }

    /// <summary>Stops all timers.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _armed.Clear();
        }

        _wake.Dispose();
    }

    internal bool Arm(TestTimer timer, TimeSpan dueTime, TimeSpan period)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return false;
            }

            _armed.Remove(timer);
            timer.Period = period > TimeSpan.Zero ? period.Ticks : 0;
            timer.DueAt = dueTime < TimeSpan.Zero ? long.MaxValue : GetTimestamp() + dueTime.Ticks;
            if (timer.DueAt < long.MaxValue)
            {
                _armed.Add(timer);
            }

            ArmWake();
            return true;
        }
    }

    internal void Disarm(TestTimer timer)
    {
        lock (_gate)
        {
            _armed.Remove(timer);
            timer.DueAt = long.MaxValue;
        }
    }

    private void Advance(TimeSpan left)
    {
        for (long steps = 0; left > TimeSpan.Zero && !Volatile.Read(ref _isDisposed); left -= Step, steps++)
        {
            Interlocked.Add(ref _moved, Math.Min(left.Ticks, Step.Ticks));
            FireDue();
            if (left <= FinalStretch || steps % StepsPerPause == 0)
            {
                Thread.Sleep(left <= FinalStretch ? FinalPauseMs : 1);
            }

            for (int ms = 0; ms < LatePauseMs && Heartbeats.IsAnyLate(this.MonotonicMs()); ms++)
            {
                Thread.Sleep(1);
            }
        }
    }

    private void FireDue()
    {
        while (TakeDue() is { } timer)
        {
            timer.Fire();
        }
    }

    private TestTimer? TakeDue()
    {
        lock (_gate)
        {
            if (_armed.Min is not { } first || first.DueAt > GetTimestamp())
            {
                ArmWake();
                return null;
            }

            _armed.Remove(first);
            first.DueAt = first.Period > 0 ? GetTimestamp() + first.Period : long.MaxValue;
            if (first.Period > 0)
            {
                _armed.Add(first);
            }

            return first;
        }
    }

    private void ArmWake()
    {
        if (_armed.Min is { } first)
        {
            long wait = Math.Max(first.DueAt - GetTimestamp(), 0);
            // Round up, so that the timer does not fire early. Wait for at most one day.
            double ms = Math.Min(Math.Ceiling(wait / (double)TimeSpan.TicksPerMillisecond), 86_400_000);
            _wake.Change(TimeSpan.FromMilliseconds(ms), Timeout.InfiniteTimeSpan);
        }
    }
}
