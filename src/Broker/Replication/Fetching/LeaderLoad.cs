namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Decides whether a leader sends enough for several fetchers. Thread-safe.</summary>
/// <remarks>One fetcher uses at most one core, but each further one polls the leader even when nothing is written.
/// So a leader counts as busy after a second with 500 appends or 8 MB, and as quiet again after half a minute with
/// less than a fifth of that rate.</remarks>
/// <param name="changed">Called after <see cref="IsBusy"/> has changed.</param>
internal sealed class LeaderLoad(Action changed)
{
    // The work of a fetcher is counted in bytes. One append costs about as much as copying this number of bytes.
    private const long AppendCost = 16 * 1024;
    private const long BusyWork = 500 * AppendCost;
    private const int BusyPeriodMs = 1000;
    private const int QuietPeriodMs = 30_000;
    private const long QuietWork = BusyWork / 5 * (QuietPeriodMs / BusyPeriodMs);

    // The work of a fetcher that copies old records is divided by this number. Such a fetcher fills any link, and more
    // connections would only take bandwidth from other traffic. So it makes a leader busy only from about 200 MB/s on,
    // where one core can be the limit.
    private const int BacklogDiscount = 25;

    private readonly Lock _lock = new();
    private long _periodEndMs = long.MinValue;
    private long _work;
    private volatile bool _isBusy;

    public bool IsBusy => _isBusy;

    /// <summary>Counts a response. Empty ones must be reported too, because no timer ends a period.</summary>
    public void Record(ResponseSize size, bool isInSync, long nowMs)
    {
        bool hasChanged;
        lock (_lock)
        {
            // More fetchers help only if several partitions share a response. So while the leader is quiet, a response
            // with the records of a single partition does not count.
            if (_isBusy || size.Partitions > 1)
            {
                _work += (size.Bytes + (size.Partitions * AppendCost)) / (isInSync ? 1 : BacklogDiscount);
            }

            if (nowMs < _periodEndMs)
            {
                return;
            }

            // On a slow link, one large response can end long after the period. So divide the work by the time that has
            // really passed.
            long periodMs = _isBusy ? QuietPeriodMs : BusyPeriodMs;
            double periods = 1 + (((double)nowMs - _periodEndMs) / periodMs);
            bool isBusy = _work / periods >= (_isBusy ? QuietWork : BusyWork);
            hasChanged = isBusy != _isBusy;
            (_isBusy, _work) = (isBusy, 0);
            _periodEndMs = nowMs + (isBusy ? QuietPeriodMs : BusyPeriodMs);
        }

        if (hasChanged)
        {
            changed();
        }
    }
}
