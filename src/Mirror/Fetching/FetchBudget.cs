namespace KRaftSharp.Mirror.Fetching;

/// <summary>Divides the memory for responses among the fetchers of all mirrors of a node. Thread-safe.</summary>
internal sealed class FetchBudget
{
    private const int TotalBytes = 48 * 1024 * 1024;

    private int _fetchers;

    public int Share => Math.Max(SourceFetcher.MinBytes, TotalBytes / Math.Max(1, Volatile.Read(ref _fetchers)));

    public void Join() => Interlocked.Increment(ref _fetchers);

    public void Leave() => Interlocked.Decrement(ref _fetchers);
}
