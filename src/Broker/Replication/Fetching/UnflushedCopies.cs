using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The logs whose flush a fetcher has put off while they catch up. Belongs to the fetcher's strand.</summary>
/// <remarks>Say a broker copies 100 partitions of 8 MB. With a limit for each log, all 800 MB could wait in the page
/// cache, until the operating system writes them at once and every producer waits behind them. So the logs of a fetcher
/// share one limit. When they reach it, they flush in their <see cref="CopyTurns"/>, and the fetcher waits.</remarks>
internal sealed class UnflushedCopies
{
    public const int MaxBytes = CopyTurns.MaxBytes;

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
