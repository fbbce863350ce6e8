namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Lets the fetchers that copy old records, a backlog, give way to the fetchers of in-sync replicas. One
/// object serves all fetchers of a node. Thread-safe.</summary>
/// <remarks>TCP shares a full link equally among connections. If live traffic needs 70 % of it, one moving partition
/// would take half, and the live replicas would drop out of the ISR. So <see cref="InSyncPace"/> reports here when it
/// falls behind, and <see cref="BacklogPace"/> then pauses. That holds across leaders, since they share this node's
/// link.</remarks>
internal sealed class FetchPriority
{
    private const int ContestedMs = 3000;

    private readonly Lock _lock = new();
    private readonly HashSet<IFetchPace> _behind = [];
    private readonly HashSet<IFetchPace> _backlogs = [];
    private long _contestedUntilMs = long.MinValue;
    private volatile bool _isIsrBehind;
    private volatile int _backlogCount;

    public bool IsIsrBehind => _isIsrBehind;

    /// <summary>The number of fetchers that copy a backlog.</summary>
    public int Backlogs => _backlogCount;

    /// <summary>True if a fetcher of the ISR is behind, or was so a moment ago.</summary>
    public bool IsContested(long nowMs) => _isIsrBehind || nowMs < Volatile.Read(ref _contestedUntilMs);

    public void AddBehind(IFetchPace pace, long nowMs)
    {
        lock (_lock)
        {
            _behind.Add(pace);
            _isIsrBehind = true;
            Volatile.Write(ref _contestedUntilMs, nowMs + ContestedMs);
        }
    }

    public void AddBacklog(IFetchPace pace)
    {
        lock (_lock)
        {
            _backlogs.Add(pace);
            _backlogCount = _backlogs.Count;
        }
    }

    public void Remove(IFetchPace pace)
    {
        lock (_lock)
        {
            _behind.Remove(pace);
            _backlogs.Remove(pace);
            (_isIsrBehind, _backlogCount) = (_behind.Count > 0, _backlogs.Count);
        }
    }
}
