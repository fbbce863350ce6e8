using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Peers;

/// <summary>The pauses between the attempts of one call. Each is twice as long as the last, up to a maximum.</summary>
internal sealed class Backoff(TimeProvider time, long firstMs, long maxMs)
{
    private readonly long _startMs = time.MonotonicMs();
    private long _nextMs = firstMs;
    private int _attempts;

    public int MaxAttempts { get; init; } = int.MaxValue;

    public long TimeoutMs { get; init; } = long.MaxValue;

    /// <summary>Waits for the next attempt. Returns false at once if there is none.</summary>
    public async Task<bool> WaitAsync()
    {
        if (++_attempts >= MaxAttempts || time.MonotonicMs() - _startMs + _nextMs >= TimeoutMs)
        {
            return false;
        }

        await time.DelayAsync(_nextMs);
        _nextMs = Math.Min(2 * _nextMs, maxMs);
        return true;
    }
}
