using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Tiering.Rules;

/// <summary>The rate limit of a node's copies (KIP-956). Thread-safe.</summary>
/// <remarks>Kafka forgets a copy after its windows, so segments above a window's worth of bytes exceed the rate. Here
/// each copy is paid off in full, and the windows give the burst.</remarks>
internal sealed class CopyQuota
{
    private readonly Lock _lock = new();
    private double _debtBytes;
    private long _lastMs;

    /// <summary>Counts a copy and returns 0, or returns the time to wait before the next try.</summary>
    public long Take(long bytes, long bytesPerSecond, QuotaWindows windows, long nowMs)
    {
        lock (_lock)
        {
            _debtBytes = Math.Max(0, _debtBytes - (Math.Max(0, nowMs - _lastMs) / 1000.0 * bytesPerSecond));
            _lastMs = nowMs;
            double excessBytes = _debtBytes - (windows.BurstSeconds * bytesPerSecond);
            if (excessBytes > 0 && bytesPerSecond < long.MaxValue)
            {
                return (long)Math.Ceiling(excessBytes * 1000 / bytesPerSecond);
            }

            _debtBytes += bytes;
            return 0;
        }
    }
}
