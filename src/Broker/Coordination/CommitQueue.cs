using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The decisions of a shard whose records are appended but not yet replicated, in offset order. Each waits
/// until the high watermark has passed its records, or until the write timeout. Owned by the shard's strand.</summary>
internal sealed class CommitQueue : IDisposable
{
    private readonly Queue<Entry> _waiting = [];
    private readonly TimeProvider _time;
    private readonly long _timeoutMs;
    private readonly ITimer _timer;
    private bool _isTimerSet;

    public CommitQueue(TimeProvider time, long timeoutMs, Action expired)
    {
        _time = time;
        _timeoutMs = timeoutMs;
        _timer = time.CreateTimer(_ => expired(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <param name="offset">The high watermark at which the decision is committed.</param>
    public void Add(long offset, PendingWrite write) =>
        _waiting.Enqueue(new Entry(offset, write, _time.MonotonicMs() + _timeoutMs));

    /// <summary>Commits the decisions up to the high watermark, and watches the deadline of the others.</summary>
    public void Release(long highWatermark)
    {
        while (_waiting.TryPeek(out Entry first) && first.Offset <= highWatermark)
        {
            _waiting.Dequeue();
            first.Write.Decision.Committed?.Invoke();
        }

        Arm();
    }

    /// <summary>Fails the decisions that timed out. Their records may still be committed later.</summary>
    public void Expire(Action<PendingWrite, ErrorCode> fail)
    {
        _isTimerSet = false;
        long now = _time.MonotonicMs();
        while (_waiting.TryPeek(out Entry first) && first.DeadlineMs <= now)
        {
            _waiting.Dequeue();
            fail(first.Write, ErrorCode.RequestTimedOut);
        }

        Arm();
    }

    public void Dispose()
    {
        _timer.Dispose();
        _waiting.Clear();
    }

    // Sets the timer for the oldest waiting decision, unless it is set already. The timer stays set when that decision
    // is committed, and then fires in vain. That is cheaper than changing it for each commit.
    private void Arm()
    {
        if (!_isTimerSet && _waiting.TryPeek(out Entry first))
        {
            _isTimerSet = true;
            long dueMs = Math.Max(1, first.DeadlineMs - _time.MonotonicMs());
            _timer.Change(TimeSpan.FromMilliseconds(dueMs), Timeout.InfiniteTimeSpan);
        }
    }

    private readonly record struct Entry(long Offset, PendingWrite Write, long DeadlineMs);
}
