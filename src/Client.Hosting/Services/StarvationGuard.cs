namespace KRaftSharp.Client.Hosting;

/// <summary>Gives the thread pool a thread for each parallel call of a worker, once the pool has run out of threads.
/// </summary>
/// <remarks>The pool adds only a thread or two a second. If 64 handlers block in a synchronous library, the client's
/// timers wait behind them, so heartbeats and renewals stop, and another instance gets the same records. An application
/// whose handlers do not block keeps its pool as it is.</remarks>
internal sealed class StarvationGuard : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);
    private static readonly Lock PoolLock = new();

    private readonly TaskCompletionSource _disposed = new();

    public StarvationGuard(int concurrency)
    {
        if (concurrency > 1)
        {
            new Thread(() => Watch(concurrency)) { IsBackground = true, Name = "kafka pool guard" }.UnsafeStart();
        }
    }

    public void Dispose() => _disposed.TrySetResult();

    private static bool TryAddThreads(int count)
    {
        lock (PoolLock)
        {
            ThreadPool.GetMinThreads(out int workers, out int ports);
            return ThreadPool.SetMinThreads(workers + count, ports);
        }
    }

    private void Watch(int concurrency)
    {
        Task probe;
        do
        {
            probe = Task.Run(static () => { });
            if (_disposed.Task.Wait(Period))
            {
                return;
            }
        }
        while (probe.IsCompleted);

        if (TryAddThreads(concurrency))
        {
            _disposed.Task.Wait();
            TryAddThreads(-concurrency);
        }
    }
}
