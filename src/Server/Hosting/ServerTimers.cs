using System.Diagnostics;

namespace KRaftSharp.Server.Hosting;

/// <summary>The system clock with timers that wake few threads. Their callbacks run in the pool. Thread-safe.
/// </summary>
/// <remarks>The runtime wakes its timer thread for most changes of a timer, and repeatedly for one expiry, because it
/// reads a coarse clock. This thread wakes once for an expiry, and for a change only if it would sleep too long.
/// </remarks>
internal sealed class ServerTimers : TimeProvider
{
    private const long MaxDelayTicks = long.MaxValue / 2;

    private readonly object _gate = new();
    private readonly SortedSet<PoolTimer> _armed = new(Comparer<PoolTimer>.Create(static (one, other) =>
        one.DueAt == other.DueAt ? one.Number.CompareTo(other.Number) : one.DueAt.CompareTo(other.DueAt)));

    private long _timers;
    private long _sleepsUntil;

    private ServerTimers() => new Thread(Run) { IsBackground = true, Name = "kraftsharp clock" }.UnsafeStart();

    /// <summary>The timers of all nodes in this process.</summary>
    public static ServerTimers Shared { get; } = new();

    private static long Now => Stopwatch.GetElapsedTime(0).Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        PoolTimer timer = new(this, callback, state) { Number = Interlocked.Increment(ref _timers) };
        Arm(timer, dueTime, period);
        return timer;
    }

    private bool Arm(PoolTimer timer, TimeSpan dueTime, TimeSpan period)
    {
        lock (_gate)
        {
            _armed.Remove(timer);
            if (!timer.IsDisposed && dueTime != Timeout.InfiniteTimeSpan)
            {
                (timer.DueAt, timer.Period) = (Now + Math.Min(dueTime.Ticks, MaxDelayTicks), period);
                _armed.Add(timer);
                if (timer.DueAt < _sleepsUntil)
                {
                    _sleepsUntil = 0;
                    Monitor.Pulse(_gate);
                }
            }

            return !timer.IsDisposed;
        }
    }

    private void Run()
    {
        while (true)
        {
            ThreadPool.UnsafeQueueUserWorkItem(WaitForNext(), preferLocal: false);
        }
    }

    private PoolTimer WaitForNext()
    {
        lock (_gate)
        {
            while ((_sleepsUntil = _armed.Min?.DueAt ?? long.MaxValue) - Now is > 0 and long left)
            {
                Monitor.Wait(_gate, (int)Math.Min(Math.Ceiling(new TimeSpan(left).TotalMilliseconds), int.MaxValue));
            }

            PoolTimer due = _armed.Min!;
            Arm(due, due.Period > TimeSpan.Zero ? due.Period : Timeout.InfiniteTimeSpan, due.Period);
            return due;
        }
    }

    private sealed class PoolTimer(ServerTimers owner, TimerCallback callback, object? state)
        : ITimer, IThreadPoolWorkItem
    {
        private volatile bool _isDisposed;

        public long Number { get; init; }

        public long DueAt { get; set; }

        public TimeSpan Period { get; set; }

        public bool IsDisposed => _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period) => owner.Arm(this, dueTime, period);

        public void Execute()
        {
            if (!_isDisposed)
            {
                callback(state);
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
