namespace KRaftSharp.Client.Hosting;

/// <summary>The jobs of the share group that are suspects by the <see cref="CrashRule"/>. Not thread-safe.</summary>
/// <remarks>A job is <i>late</i> if it comes for the third of five attempts or a later one. A further crash would cost
/// an attempt of each job that the worker holds, so it acquires and starts late jobs one at a time.</remarks>
internal sealed class LateJobs(QueueWorkerOptions options, TimeProvider time)
{
    private readonly List<Job> _jobs = [];
    private (Job Job, long Began)? _running;
    private long _lateInRow;

    /// <summary>True if the next job that the worker acquires is likely to be late. That includes its very first one.
    /// </summary>
    public bool AreExpected { get; private set; } = true;

    /// <summary>True while a late job waits or runs.</summary>
    public bool Any => _jobs.Count > 0 || _running is not null;

    /// <returns>False if the job may run beside others.</returns>
    public bool TryAdd(Job job, ShareGroupSettings group)
    {
        // A crash makes only as many jobs late as ran beside it. Far more come from clients that release jobs.
        bool isLate = group.Crashes.IsSuspect(job.Crashes);
        if (isLate)
        {
            _lateInRow++;
        }
        else
        {
            _lateInRow = 0;
        }

        AreExpected = isLate && (_lateInRow <= 2L * options.MaxConcurrency || job.Attempt >= group.Attempts);
        if (AreExpected)
        {
            job.IsSuspect = true;
            _jobs.Add(job);
        }

        return AreExpected;
    }

    /// <summary>Returns the late job to start now, or null. A call that hangs holds the others back only for
    /// <c>MaxPollInterval</c>.</summary>
    public Job? StartNext()
    {
        if (_running is var (_, began) && time.GetElapsedTime(began) < options.ShareConsumer.MaxPollInterval)
        {
            return null;
        }

        // Late jobs that came together still share a crash. The order turns with each attempt, so that those behind
        // the fatal one go first the next time.
        Job? job = _jobs.MinBy(late => late.Attempt % 2 == 0 ? -late.Record.Offset : late.Record.Offset);
        if (job is null)
        {
            _running = null;
            return null;
        }

        _jobs.Remove(job);
        job.BlocksLateJobs = _jobs.Count > 0;
        _running = (job, time.GetTimestamp());
        return job;
    }

    public void OnEnded(Job job)
    {
        if (_running?.Job == job)
        {
            _running = null;
        }
    }
}
