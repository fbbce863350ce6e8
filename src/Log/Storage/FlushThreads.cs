namespace KRaftSharp.Log.Storage;

/// <summary>The threads that wait for flushes. Thread-safe.</summary>
/// <remarks>A network disk needs milliseconds for a flush, but serves dozens side by side. The thread pool adds threads
/// only slowly when its own are blocked, and requests need it too. So a flush that finds no idle thread here starts
/// one, and a thread ends after some idle seconds. No flush waits for another: beyond the limit, it goes to the pool.
/// </remarks>
internal static class FlushThreads
{
    private const int MaxThreads = 128;
    private const int IdleMs = 5000;

    private static readonly Lock Gate = new();

    // The last one is taken first, so that the others can end.
    private static readonly List<Worker> Idle = [];
    private static readonly HashSet<Worker> All = [];

    /// <summary>Runs a blocking call. The continuations of its task run on the same thread.</summary>
    public static Task Run(Action flush) => Run(() =>
    {
        flush();
        return true;
    });

    /// <inheritdoc cref="Run(Action)"/>
    public static Task<bool> Run(Func<bool> flush)
    {
        Job job = new(flush);
        if (TakeWorker() is { } worker)
        {
            worker.Give(job);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(job, preferLocal: false);
        }

        return job.Task;
    }

    private static Worker? TakeWorker()
    {
        lock (Gate)
        {
            if (Idle is [.., var worker])
            {
                Idle.RemoveAt(Idle.Count - 1);
                return worker;
            }

            if (All.Count == MaxThreads)
            {
                return null;
            }

            Worker added = new();
            All.Add(added);
            return added;
        }
    }

    private sealed class Job(Func<bool> flush) : TaskCompletionSource<bool>, IThreadPoolWorkItem
    {
        public void Execute()
        {
            try
            {
                SetResult(flush());
            }
            catch (Exception error)
            {
                SetException(error);
            }
        }
    }

    private sealed class Worker
    {
        // Monitor.Wait sleeps at once. A semaphore would spin first, and a flush takes far longer than the spinning.
        private readonly object _signal = new();
        private Job? _job;
        private bool _isStarted;

        public void Give(Job job)
        {
            lock (_signal)
            {
                _job = job;
                Monitor.Pulse(_signal);
            }

            if (!Interlocked.Exchange(ref _isStarted, true))
            {
                new Thread(Work) { IsBackground = true, Name = "kraftsharp flush" }.UnsafeStart();
            }
        }

        private void Work()
        {
            while (RunNext() || !TryEnd())
            {
            }
        }

        /// <summary>Returns false if no job has come.</summary>
        private bool RunNext()
        {
            Job? job;
            lock (_signal)
            {
                if (_job is null)
                {
                    Monitor.Wait(_signal, IdleMs);
                }

                (job, _job) = (_job, null);
            }

            if (job is null)
            {
                return false;
            }

            job.Execute();
            lock (Gate)
            {
                Idle.Add(this);
            }

            return true;
        }

        /// <summary>Returns false if a caller has just taken this thread, and is about to give it a job.</summary>
        private bool TryEnd()
        {
            lock (Gate)
            {
                return Idle.Remove(this) && All.Remove(this);
            }
        }
    }
}
