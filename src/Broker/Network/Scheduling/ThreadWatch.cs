namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Keeps a process working while a hanging disk blocks its threads.</summary>
/// <remarks>
/// <para>A small write runs on the socket thread that received it. If the disk hangs, that thread stops, and with it
/// all of its other connections, even those of the quorum. So every 100 ms the watch sends a byte to each socket thread
/// (<see cref="SocketThreadProbe"/>). While one does not answer, the pool serves all sockets
/// (<see cref="SocketSweep"/>). If the pool's threads are blocked too, the watch adds more
/// (<see cref="PoolReserve"/>).</para>
/// <para>The watch has a thread of its own, which never touches a disk, and it adds no work to a request. See "A disk
/// that hangs" in docs/internals/threads.md.</para>
/// </remarks>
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
        // Handling small requests on the socket thread saves a wake-up. That is safe only if the sweep can stand in for
        // a blocked socket thread, so it is turned on only with a runtime that the sweep knows. An epoll loop of our
        // own, with one thread and fetches at the end of its turns, saved no CPU time.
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
        (_, null or "1") => $"this release does not know the sockets of .NET {Environment.Version}; run it on .NET 11",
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
            // Sleep before the sweep, so that a socket thread that is running can receive its probe's byte itself. A
            // byte that the sweep receives does not count as an answer.
            Thread.Sleep(sweep.PauseMs);
            sweep.Advance();
        }
    }
}
