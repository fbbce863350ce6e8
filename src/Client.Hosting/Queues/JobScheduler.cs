namespace KRaftSharp.Client.Hosting;

/// <summary>Decides how many jobs a queue worker acquires, which one starts next, and when a failed one goes back to
/// the broker. Not thread-safe, and without a clock of its own.</summary>
/// <remarks>A job is ready, running or waiting. A failed job waits for its delay (<see cref="RetrySchedule"/>) and is
/// then released, so that the broker delivers it again or gives it up. But while the <see cref="CircuitBreaker"/>
/// suspects an outage, the worker keeps all failed jobs, and calls them again when a job has succeeded.
/// <para>Only a success in this instance ends that wait. If the kept jobs fill the broker's window, so that no new job
/// comes, the worker tries one from beyond it (<see cref="LookAhead"/>). The group's offsets cannot show that the
/// server works for other instances, because the markers of transactions advance them too.</para></remarks>
internal sealed class JobScheduler(QueueWorkerOptions options)
{
    /// <summary>The delay of <see cref="RecordErrorAction.Retry"/> and <see cref="RecordErrorAction.Pause"/>.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private const int MaxWaitingJobs = 2000;
    private const long MaxWaitingBytes = 64 * 1024 * 1024;

    private readonly CircuitBreaker _breaker = new(options.OutageGracePeriod);
    private readonly FailureHistory _history = new(options.MaxConcurrency);
    private readonly RetrySchedule _delays = new(options);
    private readonly LateJobs _late = new(options);
    private readonly Queue<Job> _ready = [];
    private readonly HashSet<Job> _running = [];
    private readonly List<Job> _waiting = [];

    private Job? _pausing;
    private Job? _lastFailed;
    private Job? _firstOfStreak;
    private long _calls;
    private int _failedCalls;
    private bool _isDraining;

    // A round that begins without new jobs notes where to look ahead. The worker does so only after a kept job has
    // failed in that round, so that the end of a real outage does not cause a second call for a job.
    private UndeliveredJobs? _undelivered;
    private bool _hasRoundFailed;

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
            int room = Math.Min(options.MaxConcurrency - busy, _late.AreExpected ? 1 : int.MaxValue);
            room = _breaker.IsOpen ? Math.Min(room, _breaker.Allowance) : room;
            bool isClosed =
                _isDraining || _pausing is not null || _late.Any || IsFull() || (_breaker.IsOpen && room <= 0);
            return isClosed ? 0 : int.CreateSaturating((long)_waiting.Count + busy + room);
        }
    }

    public bool IsOutage(TimeSpan now) => _breaker.IsOutage(now);

    /// <summary>Returns the failed job that shows why the worker makes no progress, or null.</summary>
    public Job? FindObstacle(TimeSpan now) => _pausing
        ?? (_breaker.IsOutage(now) || (_failedCalls >= CircuitBreaker.OpeningStreak && _waiting.Count > 0)
            ? _lastFailed
            : _waiting.Concat(_ready).Concat(_running).FirstOrDefault(job => job.Action == RecordErrorAction.Retry));

    public TimeSpan DelayAfter(int attempt) => _delays.DelayAfter(attempt, Group.Attempts);

    /// <summary>Takes the result of a regular check of the group's progress.</summary>
    public void Review(IReadOnlyList<ShareProgress> progress)
    {
        // A new group has no offset before its first acknowledgement. The oldest job of this worker stands in for it.
        ShareProgress[] known =
            [.. progress.Select(it => it.Start >= 0 ? it : it with { Start = OldestIn(it.Partition) ?? it.End })];
        Progress.Update(known, Group.Window, hasRoom: Limit > _waiting.Count + _ready.Count + _running.Count);
    }

    public void Add(Job job)
    {
        if (job.IsLookAhead)
        {
            _ready.Enqueue(job);
            return;
        }

        bool hasFailedHere = job.Attempt > 1 && _history.HasFailed(job);
        _breaker.Admit();
        if (!hasFailedHere)
        {
            Progress.OnNewJob(job.Record.TopicPartition);
        }

        if (!_late.TryAdd(job, hasFailedHere, Group))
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
        Array.ForEach(Array.FindAll(ready, job => job is { Calls: 0, IsLookAhead: false }), _ready.Enqueue);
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
            if (job.Action == RecordErrorAction.Retry && now >= job.DueAt && !_breaker.IsOpen)
            {
                _ready.Enqueue(job);
                return true;
            }

            if (job.Action != RecordErrorAction.Retry && IsDue(job, now) && LooksBad(job))
            {
                released.Add(job);
                return true;
            }

            return false;
        });
        released.ForEach(job => OnReleased(job, now));

        // Calls that time out can outlast the pause. If rounds overlapped, the kept jobs would take each free slot.
        bool hasFreeSlot = _ready.Count == 0 && _running.Count < options.MaxConcurrency;
        if (hasFreeSlot && _breaker.BeginRound(now) is > 0 and int count)
        {
            (_undelivered, _hasRoundFailed) = (FindUndelivered(), false);
            CallAgain([.. Streak().OrderBy(job => job.Calls).ThenByDescending(job => job.CallNumber).Take(count)]);
        }

        return released;
    }

    /// <summary>Returns the jobs from which the worker should now read one and <see cref="Add"/> it, or null.</summary>
    public UndeliveredJobs? TakeLookAhead()
    {
        UndeliveredJobs? due = _hasRoundFailed && _breaker.SuspectsOutage && !_isDraining ? _undelivered : null;
        _undelivered = due is null ? _undelivered : null;
        return due;
    }

    /// <summary>Returns the job whose call starts now, or null. Report its end with <see cref="Succeed"/>,
    /// <see cref="Fail"/> or <see cref="Remove"/>.</summary>
    public Job? StartNext(TimeSpan now)
    {
        bool isLateJobRunning = _late.IsOneRunning(now);
        Job? job = null;
        if (_running.Count >= options.MaxConcurrency)
        {
            return null;
        }

        if (_pausing is not null)
        {
            job = now >= _pausing.DueAt && !_running.Contains(_pausing) ? _pausing : null;
        }
        else if (!isLateJobRunning && !_ready.TryDequeue(out job))
        {
            job = _late.StartNext(now);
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
        if (job.IsDuplicate)
        {
            return;
        }

        _history.AddSuccess(job);
        _failedCalls = 0;
        bool wasOutage = _breaker.IsOutage(now);

        // A new job can succeed without the server. If the exceptions point to an outage, one is not proof enough.
        bool needsSecond = wasOutage && !job.IsKept && _lastFailed is { HasErrorOfOutage: true };
        if (_breaker.TryClose(job.CallNumber, needsSecond, now))
        {
            _undelivered = null;
            CallAgain(wasOutage && !_isDraining ? [.. Streak()] : []);
            _waiting.ForEach(waiting => waiting.IsInStreak = false);
        }
    }

    /// <summary>Lets a job wait after a failed call.</summary>
    public void Fail(Job job, TimeSpan now)
    {
        EndCall(job);
        if (job.IsLookAhead)
        {
            _breaker.CountFailedTry(); // the job itself still has all its attempts
            return;
        }

        bool isInPlace = job.Action is RecordErrorAction.Retry or RecordErrorAction.Pause;
        job.DueAt = isInPlace ? now + RetryPause : EndOfDelay(job, now);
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

        bool isSignOfOutage = _history.AddFailure(job) && job.Action != RecordErrorAction.RetryLater;
        if (isSignOfOutage)
        {
            _firstOfStreak = _breaker.HasStreak ? _firstOfStreak : job;
            _breaker.Count(job.HasErrorOfOutage, _calls, now);
        }

        if (isSignOfOutage || (job.IsKept && !isInPlace))
        {
            _breaker.Postpone(now);
        }

        _hasRoundFailed |= job.IsKept;

        // The first job of a streak can come again before a second one makes the worker suspect an outage.
        bool isCounted = isSignOfOutage || job.Place == _firstOfStreak?.Place;
        job.IsInStreak = _breaker.HasStreak && (isCounted || job.HasErrorOfOutage || job.IsKept || _breaker.IsOpen);
        _waiting.Add(job);
    }

    /// <summary>Ends a call that shows nothing about an outage, such as that of a rejected job.</summary>
    public void Remove(Job job)
    {
        EndCall(job);
        _history.Forget(job);
    }

    private void EndCall(Job job)
    {
        _running.Remove(job);
        _late.OnEnded(job);
        _pausing = _pausing == job ? null : _pausing;
    }

    // A further call in the same attempt does not begin the delay again, or the rounds of an outage would extend it for
    // ever. The job still waits for a moment, in which other failures can show an outage.
    private TimeSpan EndOfDelay(Job job, TimeSpan now)
    {
        TimeSpan end = now + DelayAfter(job.Attempt);
        return job.Calls == 1 ? end : new(Math.Min(end.Ticks, Math.Max(job.DueAt.Ticks, (now + RetryPause).Ticks)));
    }

    private bool IsDue(Job job, TimeSpan now) =>
        now >= job.DueAt || (_delays.IsShortened(job, now) && _history.LeadOver(job) >= 0.9 * Group.Window);

    // Two bad jobs at the end of an idle queue look like an outage. They must not hold back the earlier bad ones.
    private bool LooksBad(Job job) => !_breaker.SuspectsOutage
        || (!_breaker.IsOpen && job is { IsInStreak: false, HasErrorOfOutage: false });

    private void OnReleased(Job job, TimeSpan now)
    {
        _history.AddRelease();
        if (job.Attempt >= Group.Attempts)
        {
            _delays.OnGivenUp(job, now);
        }
    }

    /// <summary>Returns the jobs behind the kept ones in a partition from which no new job can come, or null.</summary>
    private UndeliveredJobs? FindUndelivered()
    {
        bool isFull = IsFull();
        UndeliveredJobs[] candidates =
        [
            .. from progress in isFull ? Progress.Standing : Progress.Blocked
               let kept = _waiting.FindAll(job => job.Record.TopicPartition == progress.Partition)
               where kept.Count > 0 && !kept.Exists(LooksBad)
               let first = Math.Max(kept.Max(job => job.Record.Offset) + 1, isFull ? 0 : progress.Start + Group.Window)
               where first < progress.End
               select new UndeliveredJobs(progress.Partition, first, progress.End),
        ];
        return candidates is [] ? null : candidates[_breaker.Rounds % candidates.Length];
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

    private long? OldestIn(TopicPartition partition) => _waiting.Concat(_ready).Concat(_running)
        .Where(job => job.Record.TopicPartition == partition).Min(job => (long?)job.Record.Offset);

    private IEnumerable<Job> Streak() => _waiting.Where(job => job.IsInStreak);

    /// <summary>Calls waiting jobs again, without a new delivery.</summary>
    private void CallAgain(HashSet<Job> jobs)
    {
        foreach (Job job in jobs.OrderBy(job => job.Record.Offset))
        {
            job.IsKept = true;
            _ready.Enqueue(job);
        }

        _waiting.RemoveAll(jobs.Contains);
    }
}
