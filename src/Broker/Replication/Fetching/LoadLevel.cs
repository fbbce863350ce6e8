namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Decides whether a rate of work is high. It is so after one second at the given rate, and no longer after
/// half a minute with less than a fifth of it. Not thread-safe.</summary>
internal sealed class LoadLevel(long highPerSecond)
{
    private const int RisePeriodMs = 1000;
    private const int FallPeriodMs = 30_000;

    private long _periodEndMs = long.MinValue;
    private long _work;
    private volatile bool _isHigh;

    /// <summary>Any thread may read it.</summary>
    public bool IsHigh => _isHigh;

    private long PeriodMs => _isHigh ? FallPeriodMs : RisePeriodMs;

    public void Add(long work) => _work += work;

    /// <summary>Ends the period if its time has passed. Returns true if <see cref="IsHigh"/> has changed.</summary>
    public bool Update(long nowMs)
    {
        if (nowMs < _periodEndMs)
        {
            return false;
        }

        // On a slow link, one large response can end long after the period. So divide the work by the time that has
        // really passed.
        double seconds = (PeriodMs + ((double)nowMs - _periodEndMs)) / 1000;
        bool wasHigh = _isHigh;
        _isHigh = _work / seconds >= (wasHigh ? highPerSecond / 5 : highPerSecond);
        _work = 0;
        _periodEndMs = nowMs + PeriodMs;
        return _isHigh != wasHigh;
    }
}
