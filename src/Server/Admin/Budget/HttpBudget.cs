using KRaftSharp.Registry.Rules;

namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The memory and the CPU time that all HTTP requests on a node may use together, on any port. Thread-safe.
/// </summary>
/// <remarks>
/// <para>The admin endpoint and the schema registry run in the broker's process. Without a limit, a hundred slow
/// readers of large pages could fill its heap, or a script could take the cores from the producers. So a request leases
/// each buffer that it keeps while it waits (<see cref="MemoryLease"/>), and all leases together get a quarter of the
/// heap.</para>
/// <para>Heavy work runs in turns on a few threads (<see cref="TurnQueue"/>), which also bounds the memory that exists
/// only while that work runs. A request that does not fit is rejected with a <see cref="BudgetException"/>. See
/// docs/reference/admin-endpoint.md.</para>
/// </remarks>
internal sealed class HttpBudget
{
    private const int MinPageBytes = 256 * 1024;
    private const int MaxTurnThreads = 4;
    private const int MaxScanThreads = 16;
    private const long HeapBytesPerScanThread = 64 << 20;

    private readonly long[] _rejections = new long[Enum.GetValues<BudgetLimit>().Length];

    public HttpBudget(long heapBytes, CpuShare share, TimeProvider time)
    {
        (Share, Time) = (share, time);
        Memory = new FairLimit(heapBytes / 16 * 3, "bytes of memory for HTTP requests");
        Reserve = new FairLimit(heapBytes / 16, "bytes of memory for small HTTP requests");
        MaxWorkBytes = Math.Min(heapBytes / 16 * 3, 1 << 30);
        MaxPageBytes = (int)Math.Min(heapBytes / 32, 64 << 20);
        Registry = RegistryLimits.Of(heapBytes);
        int cores = Environment.ProcessorCount;
        ScanThreads = Math.Min(cores, (int)Math.Clamp(heapBytes / HeapBytesPerScanThread, 2, MaxScanThreads));
        ShortTurns = new TurnQueue(share, time, Math.Clamp(ScanThreads / 2, 2, MaxTurnThreads));
        LongTurns = new TurnQueue(share, time, threads: 1);
    }

    public CpuShare Share { get; }

    public TimeProvider Time { get; }

    /// <summary>The memory for request bodies, responses and search hits, which all callers share.</summary>
    public FairLimit Memory { get; }

    /// <summary>The memory for small leases that no longer fit into <see cref="Memory"/>. Each route of a caller has
    /// its own share, because a console can have the same address as a greedy client.</summary>
    public FairLimit Reserve { get; }

    /// <summary>The limit for one <see cref="MemoryLease"/>: the share of a caller that is alone.</summary>
    public long MaxLeaseBytes => Memory.Capacity / 2;

    /// <summary>The limit for the objects that one long turn builds.</summary>
    public long MaxWorkBytes { get; }

    /// <summary>The size after decompression at which a page of records ends, and the limit for one record.</summary>
    public int MaxPageBytes { get; }

    public RegistryLimits Registry { get; }

    public int ScanThreads { get; }

    /// <summary>The turns for lists, pages and other work of some milliseconds.</summary>
    public TurnQueue ShortTurns { get; }

    /// <summary>The turns for large schemas, which can take seconds and build many objects.</summary>
    public TurnQueue LongTurns { get; }

    /// <summary>True if a page must end at this size. Pages end early when memory runs short, so that each of many
    /// readers gets one.</summary>
    public bool IsPageFull(long bytes) =>
        bytes >= MaxPageBytes || (bytes >= MinPageBytes && Memory.Used > Memory.Capacity / 4);

    public void CountRejection(BudgetLimit limit) => Interlocked.Increment(ref _rejections[(int)limit]);

    public long RejectionsBy(BudgetLimit limit) => Interlocked.Read(ref _rejections[(int)limit]);
}
