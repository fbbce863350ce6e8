namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The logs whose flush a fetcher has put off while they catch up. Belongs to the fetcher's strand.</summary>
/// <remarks>A flush waits for everything that is already in the disk's queue. Say a broker copies 100 partitions of
/// 8 MB into its page cache, and flushes them at the end. On a volume of 125 MB/s, each producer then waits for six
/// seconds. So all logs of a fetcher share one limit, and are flushed when they reach it together.</remarks>
internal sealed class UnflushedCopies
{
    public const int MaxBytes = 8 * 1024 * 1024;

    private readonly List<FetchedPartition> _logs = [];
    private long _bytes;

    public void Add(FetchedPartition fetched, int bytes)
    {
        _bytes += bytes;
        if (bytes > 0)
        {
            _logs.Add(fetched);
        }
    }

    /// <summary>Returns the logs that must flush now, which are none below the limit.</summary>
    public FetchedPartition[] TakeIfFull()
    {
        if (_bytes < MaxBytes)
        {
            return [];
        }

        FetchedPartition[] due = [.. _logs];
        _logs.Clear();
        _bytes = 0;
        return due;
    }
}
