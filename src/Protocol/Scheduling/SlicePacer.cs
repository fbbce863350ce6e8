namespace KRaftSharp.Protocol.Scheduling;

/// <summary>Splits long work such as compaction into slices and limits its rate. Other work runs between
/// slices.</summary>
/// <remarks>Each slice starts from a timer of the node's clock, so it blocks no strand.</remarks>
public sealed class SlicePacer(TimeProvider time) : IDisposable
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _waiting;
    private ITimer? _timer;
    private long _freeAt = time.GetTimestamp();
    private double _lastRate;
    private bool _isStopped;

    /// <summary>The limit on bytes read and written per second. May change at any time.</summary>
    public double MaxBytesPerSecond { get; set; } = double.MaxValue;

    public bool IsStopped => Volatile.Read(ref _isStopped);

    /// <summary>Ends the current slice. Completes at once when the pacer is stopped.</summary>
    /// <param name="bytes">The bytes read and written in the slice.</param>
    public Task NextSliceAsync(long bytes)
    {
        long now = time.GetTimestamp();
        double rate = Math.Max(MaxBytesPerSecond, 1);
        if (rate != _lastRate)
        {
            // The limit has changed. Forget the remaining wait that the old limit has caused, so that it does not delay
            // the work under the new limit.
            (_lastRate, _freeAt) = (rate, now);
        }

        double seconds = bytes / rate;
        _freeAt = Math.Max(_freeAt, now) + (long)(Math.Min(seconds, 60) * time.TimestampFrequency);
        return WaitAsync(time.GetElapsedTime(now, _freeAt));
    }

    /// <summary>Completes after a time, or when the pacer is stopped or woken.</summary>
    public Task WaitAsync(TimeSpan delay)
    {
        lock (_lock)
        {
            if (_isStopped)
            {
                return Task.CompletedTask;
            }

            var waiting = new TaskCompletionSource();
            _waiting = waiting;
            _timer ??= time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(delay < TimeSpan.Zero ? TimeSpan.Zero : delay, Timeout.InfiniteTimeSpan);
            return waiting.Task;
        }
    }

    /// <summary>Ends a wait early.</summary>
    public void Wake()
    {
        TaskCompletionSource? waiting;
        lock (_lock)
        {
            waiting = _waiting;
            _waiting = null;
        }

        waiting?.TrySetResult();
    }

    public void Stop()
    {
        Volatile.Write(ref _isStopped, true);
        Wake();
    }

    public void Dispose()
    {
        Stop();
        _timer?.Dispose();
    }
}
