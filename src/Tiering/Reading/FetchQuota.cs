using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Tiering.Reading;

/// <summary>A node's limit for the bytes per second that fetches get from the store (KIP-956). Thread-safe.</summary>
internal sealed class FetchQuota(QuotaWindows windows)
{
    private readonly Lock _gate = new();
    private readonly SampledRate _rate = new(windows, isFullFromStart: false);

    public void Record(long bytes, long nowMs)
    {
        lock (_gate)
        {
            _rate.Record(bytes, nowMs);
        }
    }

    /// <summary>Returns the time until the rate has fallen to a limit, or 0 if it is not above it.</summary>
    public long ThrottleMs(long bytesPerSecond, long nowMs)
    {
        lock (_gate)
        {
            double excess = _rate.Rate(nowMs) - bytesPerSecond;
            return excess > 0 ? (long)Math.Ceiling(excess / bytesPerSecond * _rate.WindowMs(nowMs)) : 0;
        }
    }
}
