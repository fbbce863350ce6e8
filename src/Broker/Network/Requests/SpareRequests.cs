using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The finished requests of one connection whose objects serve its next requests. On its strand.</summary>
internal sealed class SpareRequests
{
    // Enough for the five requests that a producer has in flight. This memory is in no budget, so it must stay small.
    private const long MaxBytes = 10 * 1024;
    private const long FixedBytes = 1024;

    private readonly Stack<PendingRequest> _requests = new();
    private long _bytes;

    /// <summary>Removes and returns a request of this API, or null.</summary>
    public PendingRequest? Take(ApiKey key)
    {
        if (!_requests.TryPop(out PendingRequest? request))
        {
            return null;
        }

        _bytes -= FixedBytes + request.ReusableBytes!.Value;
        return request.Entry.Key == key ? request : null;
    }

    /// <summary>Keeps a request whose response has left the pipeline, if it is small and its handler agrees.</summary>
    public void Offer(PendingRequest request)
    {
        if (_bytes + FixedBytes + request.ReusableBytes is <= MaxBytes and long bytes
            && request.Context.Call?.TryReset() == true)
        {
            _bytes = bytes;
            _requests.Push(request);
        }
    }
}
