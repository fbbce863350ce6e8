using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Pauses a connection for the throttle time of its client (KIP-219).</summary>
/// <remarks>Runs on the connection's strand, except for <see cref="IsThrottled"/>.</remarks>
/// <param name="due">Called on any thread when the pause may be over. The owner then calls
/// <see cref="TryEnd"/>.</param>
internal sealed class PipelineThrottle(TimeProvider time, Action due) : IDisposable
{
    private ITimer? _timer;
    private long _untilMs;
    private bool _isDisposed;
    private volatile bool _isThrottled;

    /// <summary>True during the pause. Thread-safe.</summary>
    public bool IsThrottled => _isThrottled;

    /// <summary>Pauses for at least <paramref name="ms"/> from now.</summary>
    public void Extend(int ms)
    {
        if (ms <= 0 || _isDisposed)
        {
            return;
        }

        long untilMs = time.MonotonicMs() + ms;
        if (!_isThrottled || untilMs > _untilMs)
        {
            _untilMs = untilMs;
            _isThrottled = true;
            Arm(ms);
        }
    }

    /// <summary>Ends the pause if it has expired. Returns true if it did.</summary>
    public bool TryEnd()
    {
        if (!_isThrottled || _isDisposed)
        {
            return false;
        }

        long leftMs = _untilMs - time.MonotonicMs();
        if (leftMs > 0)
        {
            Arm(leftMs);
            return false;
        }

        // The exchange is a memory barrier. So either the connection's receive loop sees that the pause has ended, or
        // the caller then sees that the loop is waiting, and wakes it.
        Interlocked.Exchange(ref _isThrottled, false);
        return true;
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer?.Dispose();
    }

    private void Arm(long ms)
    {
        _timer ??= time.CreateTimer(_ => due(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.FromMilliseconds(ms), Timeout.InfiniteTimeSpan);
    }
}
