using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Decides how many jobs a queue worker acquires, which one starts next, and when a failed one goes back to
/// the broker. Not thread-safe, and without a clock of its own.</summary>
/// <remarks>A job is ready, running or waiting. The wait of a failed job ends in one of three ways:
/// <list type="bullet">
/// <item>Its retry delay has passed. It is released, and the broker delivers it again or gives it up.</item>
/// <item>An outage, which keeps all jobs from being released, has ended. It is called again in the same attempt.</item>
/// <item>It fills the broker's window during an outage, so that no new job could end that outage. It is released if
/// many later jobs have succeeded.</item>
/// </list></remarks>
internal sealed class JobScheduler(QueueWorkerOptions options)
{
    /// <summary>The delay of <see cref="RecordErrorAction.Retry"/> and <see cref="RecordErrorAction.Pause"/>.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private const int MaxWaitingJobs = 2000;
    private const long MaxWaitingBytes = 64 * 1024 * 1024;
    private const int MaxRemembered = 10_000;

    private readonly CircuitBreaker _breaker = new(options.OutageGracePeriod);
    private readonly Queue<Job> _ready = [];
    private readonly HashSet<Job> _running = [];
    private readonly List<Job> _waiting = [];

    // A job that kills its process, as by using up the memory, costs each job beside it an attempt. So the jobs that
    // come late in their attempts, and have not just thrown an exception here, are acquired and run one at a time.
    private readonly List<Job> _late = [];
    private (Job Job, TimeSpan Until)? _alone;
    private bool _expectsLateJobs = true;

    // The records that this worker has released, oldest first.
    private readonly OrderedDictionary<(TopicPartition, long), bool> _released = [];
    private readonly FurthestSuccesses _furthest = new();

    private Job? _pausing;
    private Job? _lastFailed;
    private long _calls;
    private long _successes;
    private long _successesAtRecovery;
    private int _failedCalls;
    private bool _isDraining;

    public ShareGroupSettings Group { get; set; } = new();

    /// <summary>The partitions from which the broker delivers no new job, because their window is full.</summary>
    public IReadOnlyList<ShareProgress> Blocked { get; set; } = [];

    public IReadOnlyCollection<Job> Running => _running;

    public IReadOnlyList<Job> Waiting => _waiting;

    public bool IsOpen => _breaker.IsOpen;

    /// <summary>The most unacknowledged records that the worker may have, including the present ones; zero if it must
    /// not acquire any, even after an acknowledgement.</summary>
    public int Limit
    {
        get
        {
            int busy = _ready.Count + _running.Count;
            int room = Math.Min(options.MaxConcurrency - busy, _expectsLateJobs ? 1 : int.MaxValue);
            room = _breaker.IsOpen ? Math.Min(room, _breaker.Allowance) : room;
            bool isClosed = _isDraining || _pausing is not null || _alone is not null || _late.Count > 0 || IsFull()
                || (_breaker.IsOpen && room <= 0);
            return isClosed ? 0 : int.CreateSaturating((long)_waiting.Count + busy + room);
        }
    }

    public bool HasRoom => Limit > _waiting.Count + _ready.Count + _running.Count;

    private int SuccessesToOvertake =>
        (int)Math.Clamp(10L * options.MaxConcurrency, Group.Window / 10, Group.Window / 4);

    public bool IsOutage(TimeSpan now) => _breaker.IsOutage(now);

    /// <summary>Returns the failed job that shows why the worker makes no progress, or null.</summary>
    public Job? FindObstacle(TimeSpan now) => _pausing
        ?? (_breaker.IsOutage(now) || (_failedCalls >= CircuitBreaker.OpeningStreak && _waiting.Count > 0)
            ? _lastFailed
            : _waiting.Concat(_ready).Concat(_running).FirstOrDefault(job => job.Action == RecordErrorAction.Retry));

    /// <summary>Returns the time for which a failed job waits. After its last attempt it waits briefly, too, because
    /// its failure can be the first of an outage.</summary>
    public TimeSpan DelayAfter(int attempt) => options.RetryDelays.Count == 0
        ? TimeSpan.Zero
        : options.RetryDelays[attempt >= Group.Attempts ? 0 : Math.Min(attempt, options.RetryDelays.Count) - 1];

    /// <returns>False if the worker has released the record before.</returns>
    public bool Add(ConsumerRecord record)
    {
        bool isKnown = record.DeliveryCount > 1 && _released.ContainsKey((record.TopicPartition, record.Offset));
        Job job = new(record) { SuccessesAtArrival = _successes, SuccessesAtFailure = isKnown ? _successes : null };
        _breaker.Admit();
        _expectsLateJobs = !isKnown && job.Attempt >= Group.FirstLateAttempt;
        if (_expectsLateJobs)
        {
            _late.Add(job);
        }
        else
        {
            _ready.Enqueue(job);
        }

        return !isKnown;
    }

    /// <summary>From now on, only jobs that have had no call start. The others wait until the worker closes.</summary>
    public void BeginDrain()
    {
        Job[] ready = [.. _ready, .. _pausing is null || _running.Contains(_pausing) ? (Job[])[] : [_pausing]];
        (_isDraining, _pausing) = (true, null);
        _ready.Clear();
        _waiting.AddRange(ready.Where(job => job.Calls > 0));
        Array.ForEach(Array.FindAll(ready, job => job.Calls == 0), _ready.Enqueue);
    }

    /// <summary>Ends the waits that are over.</summary>
    /// <returns>The jobs to release.</returns>
    public IReadOnlyList<Job> EndWaits(TimeSpan now)
    {
        if (_isDraining || (_waiting.Count == 0 && !_breaker.IsOpen))
        {
            return [];
        }

        List<Job> released = [];
        _waiting.RemoveAll(job =>
        {
            if (now < job.DueAt || (job.Action == RecordErrorAction.Retry ? _breaker.IsOpen : !MayRelease(job)))
            {
                return false;
            }

            if (job.Action == RecordErrorAction.Retry)
            {
                _ready.Enqueue(job);
            }
            else
            {
                Remember(job);
                released.Add(job);
            }

            return true;
        });
        if (_breaker.BeginRound(now) is > 0 and int count)
        {
            Spare([.. Streak().OrderBy(job => job.Calls).ThenByDescending(job => job.CallNumber).Take(count)]);
        }

        return released;
    }

    /// <summary>Returns the job whose call starts now, or null. Report its end with <see cref="Succeed"/>,
    /// <see cref="Fail"/> or <see cref="Remove"/>.</summary>
    public Job? StartNext(TimeSpan now)
    {
        _alone = now < _alone?.Until ? _alone : null;
        Job? job = null;
        if (_running.Count >= options.MaxConcurrency)
        {
            return null;
        }

        if (_pausing is not null)
        {
            job = now >= _pausing.DueAt && !_running.Contains(_pausing) ? _pausing : null;
        }
        else if (_alone is null && !_ready.TryDequeue(out job) && _late.Count > 0)
        {
            // Late jobs that came together still share a crash. The order turns with each attempt, so that those
            // behind the fatal one go first the next time.
            job = _late.MinBy(late => late.Attempt % 2 == 0 ? -late.Record.Offset : late.Record.Offset)!;
            _late.Remove(job);
            _alone = (job, now + options.ShareConsumer.MaxPollInterval);
        }

        if (job is not null)
        {
            (job.Calls, job.CallNumber) = (job.Calls + 1, ++_calls);
            _running.Add(job);
        }

        return job;
    }

    public void Succeed(Job job, TimeSpan now)
    {
        Remove(job);
        _furthest.Add(job.Record, SuccessesToOvertake);
        (_successes, _failedCalls) = (_successes + 1, 0);
        _successesAtRecovery = job.IsSpared ? _successes : _successesAtRecovery;
        bool wasOutage = _breaker.IsOutage(now);
        if (_breaker.TryClose(job.CallNumber))
        {
            Spare(wasOutage && !_isDraining ? [.. Streak()] : []);
            _waiting.ForEach(waiting => waiting.IsInStreak = false);
        }
    }

    /// <summary>Lets a job wait after a failed call.</summary>
    /// <param name="hasOutageSign">True if the exception is typical of an outage, such as a timeout.</param>
    public void Fail(Job job, bool hasOutageSign, TimeSpan now)
    {
        Remove(job);
        bool isInPlace = job.Action is RecordErrorAction.Retry or RecordErrorAction.Pause;
        job.DueAt = now + (isInPlace ? RetryPause : DelayAfter(job.Attempt));
        (_lastFailed, _failedCalls) = (job, _failedCalls + 1);
        if (job.Action == RecordErrorAction.Pause && !_isDraining)
        {
            // One job probes the dependency, and the others run again when it has passed.
            _pausing ??= job;
            if (_pausing != job)
            {
                _ready.Enqueue(job);
            }

            return;
        }

        bool isEvidence = job.Action != RecordErrorAction.RetryLater && IsEvidence(job, hasOutageSign);
        if (isEvidence)
        {
            _breaker.Count(hasOutageSign, _calls, now);
        }

        if (isEvidence || (job.IsSpared && !isInPlace))
        {
            _breaker.Postpone(now);
        }

        (job.SuccessesAtFailure, job.IsInStreak) = (_successes, _breaker.HasStreak);
        _waiting.Add(job);
    }

    /// <summary>Ends a call that shows nothing about an outage, such as that of a rejected job.</summary>
    public void Remove(Job job)
    {
        _running.Remove(job);
        _alone = _alone?.Job == job ? null : _alone;
        _pausing = _pausing == job ? null : _pausing;
    }

    /// <summary>Returns true if a failure says something about the handler's dependencies, and not only about its job.
    /// </summary>
    private bool IsEvidence(Job job, bool hasOutageSign)
    {
        if (job.SuccessesAtFailure is { } before)
        {
            // If another spared job has succeeded since, the outage was real, and this failure can begin the next one.
            return job.IsSpared && before < _successesAtRecovery;
        }

        // A job that ran while many others came and succeeded is probably bad, as with a query that times out.
        bool isSlow = _successes - job.SuccessesAtArrival - options.MaxConcurrency >= CircuitBreaker.OpeningStreak;

        // A redelivered job has probably failed in another instance. But after a restart, it can be from an outage.
        return !isSlow && (job.Attempt == 1 || _successes == 0 || (hasOutageSign && !IsOvertaken(job)));
    }

    private bool IsOvertaken(Job job) => _furthest.HaveOvertaken(job.Record, SuccessesToOvertake);

    private bool MayRelease(Job job)
    {
        if (!_breaker.SuspectsOutage)
        {
            return true;
        }

        ShareProgress? blocked = Blocked.FirstOrDefault(it => it.Partition == job.Record.TopicPartition);
        if (blocked is not null && IsOvertaken(job))
        {
            _breaker.Allowance++; // for its redelivery
            return true;
        }

        if (blocked?.IsOvertaken(job.Record.Offset, Group.Window) == true)
        {
            // Other instances succeed, so the fault can be in this one. It must not take the job back at once.
            _breaker.Shrink();
            return true;
        }

        return false;
    }

    // In an outage only the jobs of the streak count. The others cannot leave then, and must not prevent the rounds.
    private bool IsFull()
    {
        (int jobs, long bytes) = (0, 0);
        foreach (Job job in _waiting)
        {
            if (job.IsInStreak || !_breaker.SuspectsOutage)
            {
                (jobs, bytes) = (jobs + 1, bytes + job.Bytes);
            }
        }

        return jobs >= MaxWaitingJobs || bytes >= MaxWaitingBytes;
    }

    private IEnumerable<Job> Streak() => _waiting.Where(job => job.IsInStreak);

    /// <summary>Calls waiting jobs again, without a new delivery.</summary>
    private void Spare(HashSet<Job> jobs)
    {
        foreach (Job job in jobs.OrderBy(job => job.Record.Offset))
        {
            job.IsSpared = true;
            _ready.Enqueue(job);
        }

        _waiting.RemoveAll(jobs.Contains);
    }

    private void Remember(Job job)
    {
        _released[(job.Record.TopicPartition, job.Record.Offset)] = true;
        if (_released.Count > MaxRemembered)
        {
            _released.RemoveAt(0);
        }
    }
}
