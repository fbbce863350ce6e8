namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Decides whether a leader needs several fetchers. Thread-safe.</summary>
/// <remarks>
/// <para>One fetcher uses at most one core, so a leader that sends 500 appends or 8 MB a second counts as busy.</para>
/// <para>A fetcher also receives nothing while it flushes. Say a flush takes 5 ms, and the record of orders-3 reaches
/// the leader just after that of orders-0. It then waits for the follower's flush of orders-0, and after that for its
/// own. With a fetcher for each, the two flushes overlap. So a leader also gets more fetchers if they spend half of
/// the time in slow flushes.</para>
/// <para>Each further fetcher polls the leader even when nothing is written, so they leave again with the load.</para>
/// </remarks>
/// <param name="changed">Called when <see cref="Choose"/> may have another result.</param>
internal sealed class LeaderLoad(Action changed)
{
    /// <summary>Below it, a flush costs less time than the additional requests of more fetchers.</summary>
    public const int SlowFlushMs = 3;

    /// <summary>A disk is slow only after more slow flushes in a row than this. A fast disk has slow ones too while the
    /// cores are busy, and more fetchers would then only take more of their time.</summary>
    public const int SlowInARow = 32;

    /// <summary>From this number on, the logs of a response share a flush, which more fetchers would split.</summary>
    public const int ManyLogs = 8;

    // The work of a fetcher is counted in bytes. One append costs about as much as copying this number of bytes.
    private const long AppendCost = 16 * 1024;

    // The work of a fetcher that copies old records is divided by this number. Such a fetcher fills any link, and more
    // connections would only take bandwidth from other traffic. So it makes a leader busy only from about 200 MB/s on,
    // where one core can be the limit.
    private const int BacklogDiscount = 25;

    private readonly Lock _lock = new();
    private readonly LoadLevel _bytes = new(500 * AppendCost);
    private readonly LoadLevel _flushMs = new(500);
    private long _slowFlushes;

    public int Choose(FetcherCount count) =>
        Math.Max(_bytes.IsHigh ? count.Busy : count.Quiet, _flushMs.IsHigh ? count.Flushing : count.Quiet);

    /// <summary>Counts a response. Empty ones must be reported too, because no timer ends a period.</summary>
    public void Record(ResponseSize size, bool isInSync, long nowMs)
    {
        bool hasChanged;
        lock (_lock)
        {
            // More fetchers help only if several partitions share a response. So while the leader is quiet, a response
            // with the records of a single partition does not count.
            if (_bytes.IsHigh || size.Partitions > 1)
            {
                _bytes.Add((size.Bytes + (size.Partitions * AppendCost)) / (isInSync ? 1 : BacklogDiscount));
            }

            hasChanged = _bytes.Update(nowMs) | _flushMs.Update(nowMs);
        }

        if (hasChanged)
        {
            changed();
        }
    }

    /// <summary>Counts the time for which a fetcher has waited for the flushes of one response.</summary>
    public void RecordFlush(long waitedMs, int logs)
    {
        lock (_lock)
        {
            _slowFlushes = waitedMs >= SlowFlushMs ? _slowFlushes + 1 : 0;
            _flushMs.Add(_slowFlushes > SlowInARow && logs < ManyLogs ? waitedMs : 0);
        }
    }
}
