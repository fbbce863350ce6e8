using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Lets the due copies of one retry topic leave evenly, between one and two delays after their failure.
/// Thread-safe.</summary>
/// <remarks>If 5,000 mails fail within seconds at a server that takes 14 a second, they are all due together ten
/// minutes later, and the same small share would get through each time. So the pause before a copy is the time until
/// its deadline divided by the copies that wait, and at most a second.</remarks>
internal sealed class RetryPace : IDisposable
{
    // The last calls of jobs that have failed together are spread too, over this share of RetryFor.
    private const double LastCallShare = 0.1;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestTimer = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private readonly PriorityQueue<Turn, (double DeadlineMs, long Offset)> _waiting = new();
    private readonly RetryStage _stage;
    private readonly TimeProvider _host;
    private readonly TimeProvider _pauses;
    private readonly ITimer _timer;
    private readonly long _began;
    private TimeSpan _lastStart = -LongestPause;
    private long _unfetched;
    private int _cancelled;

    /// <param name="host">The clock of the copies' timestamps.</param>
    /// <param name="pauses">The clock of the pauses, which must not stand still.</param>
    public RetryPace(RetryStage stage, TimeProvider host, TimeProvider pauses)
    {
        _stage = stage;
        _host = host;
        _pauses = pauses;
        _began = pauses.GetTimestamp();
        _timer = pauses.CreateTimer(_ => Advance(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private TimeSpan Now => _pauses.GetElapsedTime(_began);

    /// <summary>Waits for the turn of a copy that is due.</summary>
    /// <param name="missedMs">The time for which the copy was due while no instance could read it. Its deadline moves
    /// by that time, or all copies would leave at once after a night in which the service was off.</param>
    public Task WaitAsync(ConsumerRecord copy, long missedMs, CancellationToken cancellation)
    {
        TimeSpan delay = _stage.DelayOf(copy);
        double spreadMs = SpreadMs(copy, delay);
        double deadlineMs = copy.TimestampMs + delay.TotalMilliseconds + missedMs + spreadMs;
        double leftMs = Math.Clamp(deadlineMs - _host.GetUtcNow().ToUnixTimeMilliseconds(), 0, spreadMs);
        TimeSpan now = Now;
        Turn turn = new(now, now + TimeSpan.FromMilliseconds(leftMs));
        turn.Cancellation = cancellation.Register(() => Cancel(turn, cancellation));
        lock (_lock)
        {
            _waiting.Enqueue(turn, (deadlineMs, copy.Offset));
        }

        Advance();
        return turn.Start.Task;
    }

    /// <param name="unfetched">The copies in this instance's partitions that it has not taken from the broker yet.
    /// </param>
    public void OnPolled(long unfetched)
    {
        lock (_lock)
        {
            _unfetched = unfetched;
        }

        Advance();
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Returns the time for which a copy may stay after it is due.</summary>
    private double SpreadMs(ConsumerRecord copy, TimeSpan delay)
    {
        if (FailureNote.ReadLastCall(copy) is not { } lastCallMs
            || FailureNote.ReadFailingSince(copy) is not { } sinceMs)
        {
            return delay.TotalMilliseconds;
        }

        double latestMs = lastCallMs + (LastCallShare * (lastCallMs - sinceMs));
        double dueMs = copy.TimestampMs + delay.TotalMilliseconds;
        return Math.Clamp(latestMs - dueMs, 0, _stage.Delay!.Value.TotalMilliseconds);
    }

    private void Cancel(Turn turn, CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (turn.Start.TrySetCanceled(cancellation))
            {
                _cancelled++;
            }
        }
    }

    private void Advance()
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            while (_waiting.TryPeek(out Turn? turn, out _))
            {
                if (turn.Start.Task.IsCanceled)
                {
                    _waiting.Dequeue();
                    _cancelled--;
                    continue;
                }

                // A copy that arrives in a quiet topic starts at once, and saves up no time for those behind it.
                TimeSpan start = Max(_lastStart + PauseBefore(turn), turn.Arrival);
                if (start > now)
                {
                    _timer.Change(Max(start - now, ShortestTimer), Timeout.InfiniteTimeSpan);
                    return;
                }

                _waiting.Dequeue();
                _lastStart = Max(start, _lastStart);
                turn.Cancellation.Unregister();
                turn.Start.SetResult();
            }
        }
    }

    private TimeSpan PauseBefore(Turn turn)
    {
        long copies = _waiting.Count - _cancelled + _unfetched;
        TimeSpan even = (turn.Deadline - _lastStart) / (copies + 1);
        return even < LongestPause ? even : LongestPause;
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private sealed record Turn(TimeSpan Arrival, TimeSpan Deadline)
    {
        public TaskCompletionSource Start { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenRegistration Cancellation { get; set; }
    }
}
