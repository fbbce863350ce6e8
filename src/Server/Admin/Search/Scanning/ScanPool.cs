using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>The threads that scan records for all searches of topics on a node (see <c>SearchRun</c>). They start on
/// demand and end when idle.</summary>
/// <remarks>The threads keep their normal priority, because a starved thread would delay each garbage collection, and
/// so all clients. On Linux, each step runs under the scheduling policy SCHED_BATCH (<c>BatchPolicy</c>), so that a
/// scan which wakes from a pause does not interrupt a thread that serves a request.</remarks>
internal sealed class ScanPool(CpuShare share, int maxThreads)
{
    private const int MaxRemoteScans = 8;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(5);

    private readonly OrderedDictionary<object, Queue<Job>> _jobs = [];
    private int _threads;

    /// <summary>Limits the partitions that are scanned in tiered storage at a time, because each such scan holds a
    /// block of downloaded records in memory.</summary>
    public SemaphoreSlim RemoteTurns { get; } = new(MaxRemoteScans);

    /// <summary>Repeats a step until it returns false. After each step the thread goes on to the next owner, which is
    /// the caller of a search, so one caller with many partitions cannot crowd out the others.</summary>
    public Task RunAsync(object owner, Func<ScanThreadState, bool> step, CancellationToken cancellation)
    {
        Job job = new(owner, step, new(TaskCreationOptions.RunContinuationsAsynchronously), cancellation);
        lock (_jobs)
        {
            if (_threads < maxThreads)
            {
                new Thread(Work) { IsBackground = true, Name = "search" }.UnsafeStart();
                _threads++;
            }

            Enqueue(job);
            Monitor.Pulse(_jobs);
        }

        return job.Done.Task;
    }

    private void Work()
    {
        using ScanThreadState thread = new(share);
        for (Job? job = Exchange(null); job is not null;)
        {
            job = Exchange(Step(job, thread) ? job : null);
        }
    }

    private static bool Step(Job job, ScanThreadState thread)
    {
        try
        {
            using (BatchPolicy.Enter())
            {
                thread.Begin(job.Cancellation);
                bool continues = job.Step(thread);
                thread.Pause();
                if (continues)
                {
                    return true;
                }
            }

            job.Done.SetResult();
            return false;
        }
        catch (Exception error)
        {
            job.Done.SetException(error);
            return false;
        }
    }

    private Job? Exchange(Job? unfinished)
    {
        lock (_jobs)
        {
            if (unfinished is not null)
            {
                Enqueue(unfinished);
            }

            while (_jobs.Count == 0)
            {
                if (!Monitor.Wait(_jobs, IdleTimeout) && _jobs.Count == 0)
                {
                    _threads--;
                    return null;
                }
            }

            (object owner, Queue<Job> own) = _jobs.GetAt(0);
            _jobs.RemoveAt(0);
            if (own.Count > 1)
            {
                _jobs.Add(owner, own);
            }

            return own.Dequeue();
        }
    }

    private void Enqueue(Job job) => (_jobs.GetValueOrDefault(job.Owner) ?? (_jobs[job.Owner] = new())).Enqueue(job);

    private sealed record Job(
        object Owner, Func<ScanThreadState, bool> Step, TaskCompletionSource Done, CancellationToken Cancellation);
}
