using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Slows a fetcher that copies old records, so that this broker's in-sync replicas keep up.</summary>
/// <remarks>A reassignment of 100 GB can fill the broker's link. Its in-sync followers then lag, which delays producers
/// with acks=all. While <see cref="FetchPriority"/> sees such a lag, the copying fetchers pause between their requests.
/// Together they still fetch for an eighth of the time, so that the reassignment never stops.</remarks>
internal sealed class BacklogPace(FetchPriority priority) : IFetchPace
{
    private const int TimeShares = 8;
    private const int MaxPauseMs = 10_000;

    // A response cannot be interrupted, so its size decides how far the in-sync replicas fall behind while it uses the
    // link. The size limit of a response starts at this value, and doubles while those replicas keep up.
    private const int ContestedBytes = 1024 * 1024;

    private long _maxBytes = ContestedBytes;
    private long _sentMs;
    private long _nextTurnMs = long.MinValue;

    public bool MustWait(long nowMs) => priority.IsIsrBehind && nowMs < _nextTurnMs;

    public void OnSending(FetchRequest request, int partitionMaxBytes, long nowMs)
    {
        _sentMs = nowMs;
        priority.AddBacklog(this);
        _maxBytes = Math.Min(request.MaxBytes, priority.IsContested(nowMs) ? ContestedBytes : _maxBytes);
        request.MaxBytes = (int)_maxBytes;
    }

    public void OnResponse(ResponseSize size, long nowMs)
    {
        _maxBytes = Math.Max(_maxBytes, 2 * size.Bytes);
        long usedMs = size.Bytes > 0 ? Math.Max(1, nowMs - _sentMs) : 0;
        _nextTurnMs = nowMs + Math.Min(MaxPauseMs, usedMs * ((TimeShares * priority.Backlogs) - 1));
    }

    public void OnStopped() => priority.Remove(this);
}
