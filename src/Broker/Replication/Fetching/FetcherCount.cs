namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The number of fetchers for each leader: one number for a leader that sends little, and one for a leader
/// that <see cref="LeaderLoad"/> finds busy.</summary>
internal readonly record struct FetcherCount(int Quiet, int Busy)
{
    private const int CoresPerFetcher = 4;

    // The number is limited, because with each further fetcher fewer appends share a response, which costs both nodes
    // CPU time.
    public const int MaxPerLeader = 8;

    // Beside each fetcher, a second one can run for replicas that catch up, and both can hold a response. All responses
    // together may take a quarter of the heap, so each counted fetcher needs a heap of eight responses.
    private const int HeapPerResponse = 8;

    /// <summary>Returns the numbers for a node on which num.replica.fetchers is not set.</summary>
    /// <remarks>In a large cluster, one fetcher for each leader already uses all cores. More would only add
    /// connections and fetch sessions.</remarks>
    public static FetcherCount ForMachine(int cores, long? heapBytes, int responseBytes, int brokers)
    {
        long total = Math.Min(cores, (heapBytes ?? long.MaxValue) / HeapPerResponse / Math.Max(1, responseBytes));
        long perLeader = Math.Min(cores / CoresPerFetcher, total / Math.Max(1, brokers - 1));
        return new FetcherCount(1, (int)Math.Clamp(perLeader, 1, MaxPerLeader));
    }
}
