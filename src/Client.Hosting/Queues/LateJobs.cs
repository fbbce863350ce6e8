namespace KRaftSharp.Client.Hosting;

/// <summary>The jobs that may have ended a process, and therefore run alone. Not thread-safe.</summary>
/// <remarks>If one of eight running jobs uses up the memory, the crash costs all eight an attempt, and five crashes
/// would give them all up. So a job is <i>late</i> if it comes for the third of five attempts or a later one, and has
/// not thrown an exception in this instance. The worker acquires and runs such jobs one at a time.</remarks>
internal sealed class LateJobs(QueueWorkerOptions options)
{
    private readonly List<Job> _jobs = [];
    private (Job Job, TimeSpan Until)? _running;
    private long _lateInRow;

    /// <summary>True if the next job that the worker acquires is likely to be late. That includes its very first one.
    /// </summary>
    public bool AreExpected { get; private set; } = true;

    /// <summary>True while a late job waits or runs.</summary>
    public bool Any => _jobs.Count > 0 || _running is not null;

    /// <returns>False if the job may run beside others.</returns>
    public bool TryAdd(Job job, bool hasFailedHere, ShareGroupSettings group)
    {
        // A crash makes only as many jobs late as ran beside it. Far more come from restarts during an outage.
        bool isLate = !hasFailedHere && job.Attempt >= group.FirstLateAttempt;
        _lateInRow = isLate ? _lateInRow + 1 : 0;
        AreExpected = isLate && (_lateInRow <= 2L * options.MaxConcurrency || job.Attempt >= group.Attempts);
        if (AreExpected)
        {
            _jobs.Add(job);
        }

        return AreExpected;
    }

    /// <summary>Returns true if no other job may start. A call that hangs holds the others back only for
    /// <c>MaxPollInterval</c>.</summary>
    public bool IsOneRunning(TimeSpan now) => (_running = now < _running?.Until ? _running : null) is not null;

    public Job? StartNext(TimeSpan now)
    {
        // Late jobs that came together still share a crash. The order turns with each attempt, so that those behind
        // the fatal one go first the next time.
        Job? job = _jobs.MinBy(late => late.Attempt % 2 == 0 ? -late.Record.Offset : late.Record.Offset);
        if (job is not null)
        {
            _jobs.Remove(job);
            _running = (job, now + options.ShareConsumer.MaxPollInterval);
        }

        return job;
    }

    public void OnEnded(Job job) => _running = _running?.Job == job ? null : _running;
}
