using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Finds out whether a fetcher of in-sync replicas falls behind while the node copies a backlog, and reports
/// that to <see cref="FetchPriority"/>.</summary>
/// <remarks>A response does not tell the leader's log end. The signs of a queue are a response that is full, or one
/// that is large and takes much longer than a round trip. But the leader may just have waited for one large batch. So
/// the next request is a probe, which does not let the leader wait, and only its response counts.</remarks>
internal sealed class InSyncPace(FetchPriority priority) : IFetchPace
{
    private const int LargeBytes = 64 * 1024;
    private const int ToleratedMs = 50;
    private const int MaxRoundTripMs = 300;
    private const int RemeasureMs = 10_000;

    private (long TimeMs, int MaxBytes, int PartitionMaxBytes) _sent;
    private long _roundTripMs = MaxRoundTripMs;
    private long? _behindSinceMs;
    private bool _isProbing;

    public bool MustWait(long nowMs) => false;

    public void OnSending(FetchRequest request, int partitionMaxBytes, long nowMs)
    {
        _sent = (nowMs, request.MaxBytes, partitionMaxBytes);
        if (_isProbing)
        {
            request.MinBytes = 0;
        }
    }

    public void OnResponse(ResponseSize size, long nowMs)
    {
        if (nowMs - _behindSinceMs > RemeasureMs)
        {
            // The fetchers of the backlog have been pausing for ten seconds, and this fetcher still seems to be behind.
            // The route to the leader may have become slower, so measure the round trip again.
            (_roundTripMs, _behindSinceMs) = (MaxRoundTripMs, nowMs);
        }

        long elapsedMs = nowMs - _sent.TimeMs;
        _roundTripMs = Math.Min(_roundTripMs, elapsedMs);
        bool isFull = size.IsFull(_sent.MaxBytes, _sent.PartitionMaxBytes);
        bool isSlow = size.Bytes >= LargeBytes && elapsedMs > (2 * _roundTripMs) + ToleratedMs;
        if (!(isFull || isSlow) || priority.Backlogs == 0)
        {
            OnStopped();
        }
        else if (_isProbing)
        {
            _behindSinceMs ??= nowMs;
            priority.AddBehind(this, nowMs);
        }
        else
        {
            _isProbing = true;
        }
    }

    public void OnStopped()
    {
        _isProbing = false;
        if (_behindSinceMs is not null)
        {
            _behindSinceMs = null;
            priority.Remove(this);
        }
    }
}
