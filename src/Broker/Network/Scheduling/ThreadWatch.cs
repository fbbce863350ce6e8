namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Keeps a process working while a disk blocks its threads; see docs/internals/threads.md.</summary>
/// <remarks>Has a thread of its own, which never touches a disk. It costs requests nothing: it only sends a byte to
/// each socket thread, and reads the counters of the pool.</remarks>
internal sealed class ThreadWatch : IDisposable
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
    private const int CheckMs = 100;

    private readonly SocketThreadProbe[] _probes = [];
    private readonly SocketSweep? _sweep;
    private readonly PoolReserve _reserve;
    private volatile bool _isDisposed;

    /// <summary>Must precede the first socket operation of the process.</summary>
    public ThreadWatch()
    {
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

    /// <summary>The reason why socket threads do not handle requests themselves, or null if they do.</summary>
    public string? WhyNotInline => (_sweep, Environment.GetEnvironmentVariable(InlineCompletions)) switch
    {
        (not null, _) => null,
        (_, null or "1") => $"this release does not know the sockets of .NET {Environment.Version}; run it on .NET 10",
        _ => $"{InlineCompletions} turns that off; unset it",
    };

    public void Dispose() => _isDisposed = true;

    private void Run()
    {
        while (!_isDisposed)
        {
            CheckPool();
            if (AskSocketThreads())
            {
                Thread.Sleep(CheckMs);
            }
            else
            {
                Sweep(_sweep!);
            }
        }

        Array.ForEach(_probes, static probe => probe.Dispose());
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
