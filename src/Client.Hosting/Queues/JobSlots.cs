namespace KRaftSharp.Client.Hosting;

/// <summary>Divides the parallel calls of a queue worker between new jobs and retries. Thread-safe.</summary>
/// <remarks>If 100 bad jobs each time out after 30 s, their retries could occupy all slots for hours. So while new jobs
/// wait, retries get half of the slots. A single slot cannot be halved, so after each retry it belongs to the new jobs
/// for as long as that retry has taken. This decides only when a job runs, and never what becomes of it.</remarks>
internal sealed class JobSlots(int count, TimeProvider time)
{
    // A slot is not kept empty for less than this, because only the next poll would end that wait.
    private static readonly TimeSpan ShortestRest = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ShortRetry = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Queue<Turn> _new = [];
    private readonly Queue<Turn> _retries = [];
    private readonly long _began = time.GetTimestamp();
    private int _running;
    private int _runningRetries;
    private bool _hasBacklog;
    private TimeSpan _retryBegan;
    private TimeSpan? _retryEnded;
    private TimeSpan _restEnd;
    private volatile Job? _pausing;

    /// <summary>The number of new jobs that the worker should have now.</summary>
    /// <remarks>An acquired job is locked for this instance, so it should not wait here for the end of a long retry.
    /// But while short retries follow each other, a slot is hardly ever free, and a job has to wait for one.</remarks>
    public int ForNewJobs
    {
        get
        {
            lock (_lock)
            {
                if (_pausing is not null)
                {
                    return 0;
                }

                int taken = Now - _retryEnded < ShortRetry ? Math.Min(_runningRetries, count / 2) : _runningRetries;
                return count - taken;
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_began);

    /// <summary>Takes a slot, which <see cref="Leave"/> returns.</summary>
    public async Task EnterAsync(Job job, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        Turn turn = new(job);
        lock (_lock)
        {
            (job.IsNew ? _new : _retries).Enqueue(turn);
            Advance();
        }

        if (!turn.Task.IsCompleted)
        {
            await using var registration = cancellation.Register(() => turn.TrySetCanceled(cancellation));
            await turn.Task;
        }
    }

    /// <summary>Starts no other job until this one leaves its slot.</summary>
    /// <returns>False if another job has paused the worker.</returns>
    public bool TryPause(Job job)
    {
        Job? earlier = Interlocked.CompareExchange(ref _pausing, job, null);
        return earlier is null || earlier == job;
    }

    /// <param name="wasNew">True if the job was new when it entered.</param>
    /// <returns>True if that has ended a pause.</returns>
    public bool Leave(Job job, bool wasNew)
    {
        lock (_lock)
        {
            bool wasPausing = Interlocked.CompareExchange(ref _pausing, null, job) == job;
            _running--;
            if (!wasNew)
            {
                TimeSpan now = Now;
                _runningRetries--;
                _retryEnded = now;
                _restEnd = now + (now - _retryBegan);
            }

            Advance();
            return wasPausing;
        }
    }

    /// <param name="hasBacklog">False if the broker had no new job, although the worker had room for one.</param>
    public void OnPolled(bool hasBacklog)
    {
        lock (_lock)
        {
            _hasBacklog = hasBacklog;
            Advance();
        }
    }

    private void Advance()
    {
        while (_pausing is null && _running < count && NextQueue() is { Count: > 0 } queue)
        {
            Turn turn = queue.Dequeue();
            if (turn.TrySetResult())
            {
                OnStarted(turn.Job);
            }
        }
    }

    private Queue<Turn> NextQueue() => _retries.Count > 0 && MayRetry() ? _retries : _new;

    private void OnStarted(Job job)
    {
        _running++;
        if (!job.IsNew)
        {
            _runningRetries++;
            _retryBegan = Now;
        }
    }

    private bool MayRetry()
    {
        if (_new.Count == 0 && !_hasBacklog)
        {
            return true;
        }

        if (count > 1)
        {
            return _runningRetries < count / 2;
        }

        TimeSpan tolerance = _new.Count == 0 ? ShortestRest : TimeSpan.Zero;
        return Now + tolerance > _restEnd;
    }

    private sealed class Turn(Job job) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public Job Job => job;
    }
}
