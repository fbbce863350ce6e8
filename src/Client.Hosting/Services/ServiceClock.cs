namespace KRaftSharp.Client.Hosting;

/// <summary>The clock of a service's consumer. It keeps up with the host's clock, and never runs slower than the
/// system's.</summary>
/// <remarks>A member must send heartbeats when a test advances the cluster's clock, and also when a test's clock stands
/// still. Thread-safe.</remarks>
internal sealed class ServiceClock : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly long _start = System.GetTimestamp();
    private TimeProvider _host = System;
    private long _hostStart;
    private long _hostOffset;
    private long _lead;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Sets the host's clock, before the consumer is used.</summary>
    public void Follow(TimeProvider host)
    {
        lock (_lock)
        {
            (_hostOffset, _hostStart, _host) = (GetTimestamp(), host.GetTimestamp(), host);
        }
    }

    public override long GetTimestamp()
    {
        lock (_lock)
        {
            long real = System.GetElapsedTime(_start).Ticks;
            if (_host != System)
            {
                _lead = Math.Max(_lead, _hostOffset + _host.GetElapsedTime(_hostStart).Ticks - real);
            }

            return real + _lead;
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (_host == System)
        {
            return System.CreateTimer(callback, state, dueTime, period);
        }

        TimerPair timer = new(_host, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>A timer that fires when the first of two clocks reaches its time.</summary>
    private sealed class TimerPair : ITimer
    {
        private readonly ITimer _onHost;
        private readonly ITimer _onSystem;
        private TimeSpan _period;

        public TimerPair(TimeProvider host, TimerCallback callback, object? state)
        {
            _onHost = host.CreateTimer(Fire, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _onSystem = System.CreateTimer(Fire, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

            void Fire(object? unused)
            {
                // A one-time timer can fire twice, once for each clock. Stopping the other timer here could undo a
                // concurrent Change, and a second wake-up does no harm.
                if (_period > TimeSpan.Zero)
                {
                    Change(_period, _period);
                }

                callback(state);
            }
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            return _onHost.Change(dueTime, period) & _onSystem.Change(dueTime, period);
        }

        public void Dispose()
        {
            _onHost.Dispose();
            _onSystem.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
