using KRaftSharp.Log.Storage;

namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Keeps a process working while a disk blocks its threads; see docs/internals/threads.md.</summary>
/// <remarks>Has a thread of its own, which never touches a disk. It costs requests nothing: it only sends a byte to
/// each socket thread, and reads the counters of the pool. It rests until a disk call could hold up other work.
/// </remarks>
internal sealed class ThreadWatch : IDisposable
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
    private const int CheckMs = 100;

    // For a thread that waits for something else, such as a lock whose owner waits for the disk.
    private const int RestMs = 2000;

    private readonly SocketThreadProbe[] _probes = [];
    private readonly SocketSweep? _sweep;
    private readonly PoolReserve _reserve;
    private readonly DiskCalls _diskCalls;
    private readonly object _rest = new();
    private volatile bool _isDisposed;

    /// <summary>Must precede the first socket operation of the process.</summary>
    public ThreadWatch(DiskCalls diskCalls)
    {
        _diskCalls = diskCalls;

        // Handling small requests on the socket thread saves a wake-up. It is safe only if others can stand in.
        // An epoll loop of our own, with one thread and fetches at the end of its turns, saved no CPU time.
        if (Environment.GetEnvironmentVariable(InlineCompletions) is null or "1"
            && RuntimeSockets.Find() is { } runtime)
        {
            Environment.SetEnvironmentVariable(InlineCompletions, "1");
            _probes = [.. Enumerable.Range(0, runtime.ThreadCount).Select(static _ => new SocketThreadProbe())];
            _sweep = new SocketSweep(runtime);
        }

        ThreadPool.GetMinThreads(out int workers, out _);
        _reserve = new PoolReserve(workers);
        new Thread(Run) { IsBackground = true, Name = "kraftsharp watch" }.Start();
    }

    /// <summary>True if socket threads handle requests themselves.</summary>
    public bool IsInline => _sweep is not null;

    private bool IsPoolFull => ThreadPool.ThreadCount >= _reserve.MinThreads;

    public void Dispose() => _isDisposed = true;

    private void Run()
    {
        Action listener = OnDiskCall;
        while (!_isDisposed)
        {
            // First, so that the probes find each call that the listener misses.
            _diskCalls.Listener = listener;
            CheckPool();
            if (AskSocketThreads())
            {
                Thread.Sleep(CheckMs);
                RestIfCalm();
            }
            else
            {
                Sweep(_sweep!);
            }
        }

        _diskCalls.Listener = null;
        Array.ForEach(_probes, static probe => probe.Dispose());
    }

    // A pool thread that blocks holds up nothing while the pool may start another.
    private void OnDiskCall()
    {
        if (NodeScheduler.CurrentLane == Lane.Inline || IsPoolFull)
        {
            lock (_rest)
            {
                _diskCalls.Listener = null;
                Monitor.Pulse(_rest);
            }
        }
    }

    private void RestIfCalm()
    {
        lock (_rest)
        {
            if (_diskCalls.Listener is not null && !IsPoolFull && !_reserve.IsRaised
                && Array.TrueForAll(_probes, static probe => probe.HasAnswered))
            {
                Monitor.Wait(_rest, RestMs);
            }
        }
    }

    private void CheckPool()
    {
        if (_reserve.Check(ThreadPool.CompletedWorkItemCount, ThreadPool.PendingWorkItemCount, ThreadPool.ThreadCount))
        {
            ThreadPool.GetMinThreads(out _, out int completions);
            ThreadPool.SetMinThreads(_reserve.MinThreads, completions);
        }
    }

    private bool AskSocketThreads()
    {
        bool haveAllAnswered = true;
        foreach (SocketThreadProbe probe in _probes)
        {
            haveAllAnswered &= probe.Ask();
        }

        return haveAllAnswered;
    }

    private static void Sweep(SocketSweep sweep)
    {
        for (int sweptMs = 0; sweptMs < CheckMs; sweptMs += sweep.PauseMs)
        {
            Thread.Sleep(sweep.PauseMs); // first, so that a running socket thread takes its probe itself
            sweep.Advance();
        }
    }
}
