namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The number of fetchers for each leader: for one that sends little, for a busy one, and for one whose
/// records wait for slow flushes. <see cref="LeaderLoad"/> chooses.</summary>
internal readonly record struct FetcherCount(int Quiet, int Busy, int Flushing)
{
    private const int CoresPerFetcher = 4;

    // A fetcher that waits for the disk needs no core. This limit is for all leaders together.
    private const int MaxFlushing = 16;

    // The number is limited, because with each further fetcher fewer appends share a response, which costs both nodes
    // CPU time.
    public const int MaxPerLeader = 8;

    // Beside each fetcher, a second one can run for replicas that catch up, and both can hold a response. All responses
    // together may take a quarter of the heap, so each counted fetcher needs a heap of eight responses.
    private const int HeapPerResponse = 8;

    public static FetcherCount Exactly(int count) => new(count, count, count);

    /// <summary>Returns the numbers for a node on which num.replica.fetchers is not set.</summary>
    /// <remarks>In a large cluster, one fetcher for each leader already uses all cores. More would only add
    /// connections and fetch sessions.</remarks>
    public static FetcherCount ForMachine(int cores, long? heapBytes, int responseBytes, int brokers)
    {
        long fitInHeap = (heapBytes ?? long.MaxValue) / HeapPerResponse / Math.Max(1, responseBytes);
        return new FetcherCount(1, Math.Clamp(cores / CoresPerFetcher, 1, PerLeader(cores)), PerLeader(MaxFlushing));

        int PerLeader(int total) =>
            (int)Math.Clamp(Math.Min(total, fitInHeap) / Math.Max(1, brokers - 1), 1, MaxPerLeader);
    }
}
