using System.Diagnostics;

namespace KRaftSharp.Protocol.Connections;

/// <summary>The system clock with a thread for each timer, which fires even while the thread pool is blocked.</summary>
/// <remarks>Its timers are exact to a millisecond. Those of the runtime follow the kernel's tick, often 4 ms.</remarks>
public sealed class DedicatedTimers : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ThreadTimer timer = new(callback, state);
        timer.Change(dueTime, period);
        new Thread(timer.Run) { IsBackground = true, Name = "kraftsharp timer" }.UnsafeStart();
        return timer;
    }

    private sealed class ThreadTimer(TimerCallback callback, object? state) : ITimer
    {
        private readonly object _gate = new();
        private long _setAt;
        private TimeSpan _delay;
        private TimeSpan _period;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                (_setAt, _delay, _period) = (Stopwatch.GetTimestamp(), dueTime, period);
                Monitor.Pulse(_gate);
                return !_isDisposed;
            }
        }

        public void Dispose()
        {
            lock (_gate)
            {
                _isDisposed = true;
                Monitor.Pulse(_gate);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        public void Run()
        {
            while (WaitUntilDue())
            {
                callback(state);
            }
        }

        private bool WaitUntilDue()
        {
            lock (_gate)
            {
                while (!_isDisposed)
                {
                    double leftMs = (_delay - Stopwatch.GetElapsedTime(_setAt)).TotalMilliseconds;
                    if (_delay != Timeout.InfiniteTimeSpan && leftMs <= 0)
                    {
                        return Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
                    }

                    Monitor.Wait(_gate, leftMs > 0 ? (int)Math.Ceiling(leftMs) : Timeout.Infinite);
                }

                return false;
            }
        }
    }
}
