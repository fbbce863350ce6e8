namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Limits how long the fetches of one follower stay parked. Thread-safe.</summary>
/// <remarks>A parked fetch does not include a partition that this node has just begun to lead. So parked fetches are
/// completed, and polls stay short for a while, until the follower has received the new epoch too.</remarks>
internal sealed class FollowerPolls
{
    private const long ShortPollPeriodMs = 2000;
    private const long ShortPollMs = 10;

    // Each poll takes time to read its partitions, so a short poll waits 1 ms longer for each 500 active partitions.
    private const int EntriesPerMs = 500;

    private readonly Lock _lock = new();
    private readonly List<IWaiter> _parked = [];
    private long _shortPollsUntilMs = long.MinValue;

    /// <summary>Adds a parked fetch with this number of partitions, and returns the limit on its wait time.</summary>
    public long Add(IWaiter fetch, long nowMs, int entries)
    {
        lock (_lock)
        {
            _parked.RemoveAll(static earlier => earlier.IsDone);
            _parked.Add(fetch);
            return nowMs < _shortPollsUntilMs ? ShortPollMs + (entries / EntriesPerMs) : long.MaxValue;
        }
    }

    public void Shorten(long nowMs)
    {
        IWaiter[] parked;
        lock (_lock)
        {
            // Complete the parked fetches only at the start of a period of short polls. Thousands of partitions can get
            // a new leader epoch together, and each of them calls this method.
            parked = nowMs >= _shortPollsUntilMs ? [.. _parked] : [];
            _shortPollsUntilMs = nowMs + ShortPollPeriodMs;
        }

        Array.ForEach(parked, static fetch => fetch.Expire());
    }
}
