using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Pauses a fetcher of a backlog while the ISR is behind. All such fetchers together still fetch for an
/// eighth of the time, so that a move never stops.</summary>
internal sealed class BacklogPace(FetchPriority priority) : IFetchPace
{
    private const int TimeShares = 8;
    private const int MaxPauseMs = 10_000;

    // A response cannot be interrupted, so its size decides how far the ISR falls behind.
    private const int ContestedBytes = 1024 * 1024;

    private long _sentMs;
    private long _nextTurnMs = long.MinValue;

    public bool MustWait(long nowMs) => priority.IsIsrBehind && nowMs < _nextTurnMs;

    public void OnSending(FetchRequest request, int partitionMaxBytes, long nowMs)
    {
        _sentMs = nowMs;
        priority.AddBacklog(this);
        if (priority.IsContested(nowMs))
        {
            request.MaxBytes = Math.Min(request.MaxBytes, ContestedBytes);
        }
    }

    public void OnResponse(ResponseSize size, long nowMs)
    {
        long usedMs = size.Bytes > 0 ? Math.Max(1, nowMs - _sentMs) : 0;
        _nextTurnMs = nowMs + Math.Min(MaxPauseMs, usedMs * ((TimeShares * priority.Backlogs) - 1));
    }

    public void OnStopped() => priority.Remove(this);
}
