using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Decides how many jobs a queue worker acquires, which one starts next, and when a failed one goes back to
/// the broker. Not thread-safe, and without a clock of its own.</summary>
/// <remarks>A job is ready, running or waiting. The wait of a failed job ends in one of these ways:
/// <list type="bullet">
/// <item>Its retry delay has passed. It is released, and the broker delivers it again or gives it up.</item>
/// <item>An outage, which keeps all jobs from being released, has ended. It is called again in the same attempt.</item>
/// <item>The outage is only in this instance. The job is released for the others.</item>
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

    // A delay that fills the window stops the whole partition. That is worth a minute if it saves a job, but a queue
    // with one bad job in a thousand would crawl. So for this time after a job is given up, such delays end at once
    // for the same type of exception, unless the application has chosen the delays.
    private static readonly TimeSpan HurryTime = TimeSpan.FromMinutes(10);

    private readonly CircuitBreaker _breaker = new(options.OutageGracePeriod);
    private readonly Queue<Job> _ready = [];
    private readonly HashSet<Job> _running = [];
    private readonly List<Job> _waiting = [];

    // A job that kills its process, as by using up the memory, costs each job beside it an attempt. So the jobs that
    // come late in their attempts, and have not just thrown an exception here, are acquired and run one at a time.
    private readonly List<Job> _late = [];
    private (Job Job, TimeSpan Until)? _alone;
    private bool _expectsLateJobs = true;
    private long _lateInRow;

    // The records that this worker has released, oldest first.
    private readonly OrderedDictionary<(TopicPartition, long), bool> _released = [];
    private readonly FurthestSuccesses _furthest = new();
    private readonly Dictionary<Type, TimeSpan> _hurriesUntil = [];

    private Job? _pausing;
    private Job? _lastFailed;
    private long _calls;
    private long _successes;
    private long _successesAtRecovery;
    private int _failedCalls;
    private bool _wasOutageAtCheck;
    private bool _isOutageLocal;
    private bool _isDraining;

    public ShareGroupSettings Group { get; set; } = new();

    public ProgressHistory Progress { get; } = new();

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

    private bool HasRoom => Limit > _waiting.Count + _ready.Count + _running.Count;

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

    /// <summary>Takes the result of a regular check of the group's progress.</summary>
    public void Review(IReadOnlyList<ShareProgress> progress, TimeSpan now)
    {
        Progress.Update(progress, Group.Window, HasRoom);
        _isOutageLocal = _wasOutageAtCheck && IsOutage(now) && Progress.OthersAdvance;
        _wasOutageAtCheck = IsOutage(now);
        if (_isOutageLocal)
        {
            _breaker.Shrink(); // or it would take back the jobs that it releases
        }
    }

    public void Add(ConsumerRecord record)
    {
        bool isKnown = record.DeliveryCount > 1 && WasReleased(record);
        Job job = new(record) { SuccessesAtArrival = _successes, SuccessesAtFailure = isKnown ? _successes : null };
        _breaker.Admit();
        Progress.OnOwnEvent();
        if (!isKnown)
        {
            Progress.OnNewJob(record.TopicPartition);
        }

        // A crash makes only as many jobs late as ran beside it. Far more come from restarts during an outage.
        bool isLate = !isKnown && job.Attempt >= Group.FirstLateAttempt;
        _lateInRow = isLate ? _lateInRow + 1 : 0;
        _expectsLateJobs = isLate && (_lateInRow <= 2L * options.MaxConcurrency || job.Attempt >= Group.Attempts);
        if (_expectsLateJobs)
        {
            _late.Add(job);
        }
        else
        {
            _ready.Enqueue(job);
        }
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
            bool isDue = now >= job.DueAt || (job.Action != RecordErrorAction.Retry && IsHurried(job, now)
                && _furthest.LeadOver(job.Record) >= 0.9 * Group.Window);
            if (!isDue || (job.Action == RecordErrorAction.Retry ? _breaker.IsOpen : !MayRelease(job)))
            {
                return false;
            }

            if (job.Action == RecordErrorAction.Retry)
            {
                _ready.Enqueue(job);
            }
            else
            {
                Release(job, now);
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
        if (job is { Attempt: 1, Calls: 1 })
        {
            _furthest.Add(job.Record, SuccessesToOvertake);
        }

        (_successes, _failedCalls) = (_successes + 1, 0);
        _successesAtRecovery = job.IsSpared ? _successes : _successesAtRecovery;
        bool wasOutage = _breaker.IsOutage(now);
        if (_breaker.TryClose(job.CallNumber))
        {
            (_wasOutageAtCheck, _isOutageLocal) = (false, false);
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

        bool isEvidence = job.Action != RecordErrorAction.RetryLater && IsEvidence(job);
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
        Progress.OnOwnEvent();
        _alone = _alone?.Job == job ? null : _alone;
        _pausing = _pausing == job ? null : _pausing;
    }

    /// <summary>Returns true if a failure says something about the handler's dependencies, and not only about its job.
    /// </summary>
    private bool IsEvidence(Job job)
    {
        if (job.SuccessesAtFailure is { } before)
        {
            // If another spared job has succeeded since, the outage was real, and this failure can begin the next one.
            return job.IsSpared && before < _successesAtRecovery;
        }

        // A job that ran while many others came and succeeded is probably bad, as with a query that times out.
        bool isSlow = _successes - job.SuccessesAtArrival - options.MaxConcurrency >= CircuitBreaker.OpeningStreak;

        // A redelivered job has failed in another instance. That was no outage if new jobs behind it have succeeded.
        // Near its last attempt, the job gets the benefit of the doubt if all calls fail here too.
        bool isInDoubt = job.Attempt >= Group.Attempts - 1 && _failedCalls >= CircuitBreaker.OpeningStreak;
        return !isSlow && !(job.Attempt > 1 && _furthest.LeadOver(job.Record) > 0 && !isInDoubt);
    }

    private bool MayRelease(Job job)
    {
        // The signs of a local outage can mislead, so they never cost a job its last two attempts.
        if (!_breaker.SuspectsOutage || (_isOutageLocal && job.Attempt < Group.Attempts - 1))
        {
            return true;
        }

        ShareProgress? blocked = Progress.Blocked.FirstOrDefault(it => it.Partition == job.Record.TopicPartition);
        if (blocked is not null && _furthest.HaveOvertaken(job.Record, SuccessesToOvertake)
            && (job.Attempt == 1 || WasReleased(job.Record) || blocked.Finished >= Group.Window / 2))
        {
            _breaker.Allowance++; // for its redelivery
            return true;
        }

        return blocked?.IsOvertaken(job.Record.Offset, Group.Window) == true;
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

    private bool WasReleased(ConsumerRecord record) => _released.ContainsKey((record.TopicPartition, record.Offset));

    private bool IsHurried(Job job, TimeSpan now) =>
        _hurriesUntil.Count > 0 && now < _hurriesUntil.GetValueOrDefault(job.ErrorType);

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

    private void Release(Job job, TimeSpan now)
    {
        Progress.OnOwnEvent();
        if (job.Attempt >= Group.Attempts && options.HasDefaultDelays && !IsHurried(job, now))
        {
            _hurriesUntil[job.ErrorType] = now + HurryTime;
        }

        if (_isOutageLocal)
        {
            return; // nothing has shown that the job is bad
        }

        _released[(job.Record.TopicPartition, job.Record.Offset)] = true;
        if (_released.Count > MaxRemembered)
        {
            _released.RemoveAt(0);
        }
    }
}
