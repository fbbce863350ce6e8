using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Protocol.Security;

/// <summary>The waits between the attempts of one request to an identity provider (KIP-768). They double, and the last
/// attempt starts at the end of the total time.</summary>
public sealed class ProviderBackoff(long firstMs, long totalMs, TimeProvider time)
{
    private readonly long _startMs = time.MonotonicMs();
    private long _nextMs = Math.Max(1, firstMs);
    private bool _isLast;

    /// <summary>Waits for the next attempt. Returns false if there is none.</summary>
    public async Task<bool> WaitAsync()
    {
        long leftMs = totalMs - (time.MonotonicMs() - _startMs);
        if (_isLast || leftMs <= 0)
        {
            return false;
        }

        _isLast = _nextMs >= leftMs;
        await time.DelayAsync(Math.Min(_nextMs, leftMs));
        _nextMs *= 2;
        return true;
    }
}
