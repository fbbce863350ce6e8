using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Gives threads to the lanes of a node, among which <see cref="LanePolicy"/> divides the requests. Each lane
/// beyond the pool is a <see cref="FairQueue"/> with a limit of threads. See docs/internals/threads.md.
/// Thread-safe.</summary>
/// <param name="start">Runs a callback on another thread.</param>
/// <param name="pauses">Null for a paced lane that never rests.</param>
/// <param name="startRead">Runs a callback that waits for a disk on another thread.</param>
internal sealed class NodeScheduler(
    TimeProvider time, Action<Action> start, int sharedThreads, int heavyThreads, PauseBudget? pauses = null,
    Action<Action>? startRead = null)
{
    private const int MaxHeavyThreads = 4;
    private const int LookupThreads = 16;
    private const long HeapBytesPerHeavyThread = 1024 * 1024 * 1024;

    private readonly FairQueue _logins = new(time, start, LoginThreads);
    private readonly Dictionary<Lane, FairQueue> _queues = new()
    {
        [Lane.Shared] = new(time, start, sharedThreads),
        [Lane.Lookup] = new(time, startRead ?? start, LookupThreads),
        [Lane.Heavy] = new(time, start, heavyThreads),
        [Lane.Paced] = new(time, start, maxThreads: 1, pauses),
    };

    /// <summary>Returns the number of topics and partitions in the cluster.</summary>
    public Func<int> CountElements { get; init; } = static () => 0;

    public static int LoginThreads => Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>The lane of the current thread outside a scheduled turn.</summary>
    public static Lane CurrentLane => Thread.CurrentThread.IsThreadPoolThread ? Lane.Pool : Lane.Inline;

    /// <summary>Creates a scheduler for the cores and the heap of this process.</summary>
    public static NodeScheduler Create(TimeProvider time, Func<int> countElements)
    {
        int threads = Math.Max(1, Environment.ProcessorCount / 2);
        int heavyThreads = (int)Math.Clamp(
            BytePool.HeapLimitBytes / HeapBytesPerHeavyThread, 1, Math.Min(threads, MaxHeavyThreads));
        PauseBudget pauses = new(time, GC.GetTotalPauseDuration);
        return new NodeScheduler(time, RunInPool, threads, heavyThreads, pauses, new ReadThreads().Run)
        {
            CountElements = countElements,
        };
    }

    public static void RunInPool(Action action) =>
        ThreadPool.UnsafeQueueUserWorkItem(static action => action(), action, preferLocal: false);

    /// <summary>Returns an awaitable that moves one connection to the threads for TLS handshakes and SASL.</summary>
    public ThreadSwitch NewLoginSwitch() => _logins.NewSwitch();

    /// <summary>Notes that a request starts in a lane.</summary>
    public void OnRequest(Lane lane)
    {
        if (lane != Lane.Paced)
        {
            pauses?.OnOtherRequest();
        }
    }

    /// <summary>Runs one turn of a connection in a lane other than <see cref="Lane.Inline"/>.</summary>
    public void Schedule(Lane lane, FairQueue.Member connection)
    {
        if (lane == Lane.Pool)
        {
            start(connection.Turn);
        }
        else
        {
            _queues[lane].Enqueue(connection);
        }
    }
}
