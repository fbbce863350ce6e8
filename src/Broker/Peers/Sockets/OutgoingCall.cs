using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>An outgoing request, encoded at the caller's preferred version.</summary>
internal sealed class OutgoingCall(ApiKey key, int correlationId, long timeoutMs, Action<RpcResult> completion)
{
    private Action<RpcResult>? _completion = completion;

    public ApiKey Key => key;

    public int CorrelationId => correlationId;

    public long DeadlineMs { get; private set; }

    public short Version { get; set; }

    /// <summary>The encoded request, length included; null once it was sent.</summary>
    public EncodedFrame? Frame { get; set; }

    public void StartTimeout(long nowMs) => DeadlineMs = nowMs + timeoutMs;

    public EncodedFrame TakeFrame()
    {
        EncodedFrame frame = Frame ?? throw new InvalidOperationException("The request was already sent.");
        Frame = null;
        return frame;
    }

    /// <summary>Delivers the result. Later results are discarded.</summary>
    public void Complete(RpcResult response)
    {
        if (Interlocked.Exchange(ref _completion, null) is { } completion)
        {
            completion(response);
        }
        else
        {
            response.Dispose();
        }
    }

    /// <summary>Fails the call. The callback runs through <paramref name="defer"/>, never inline.</summary>
    public void Fail(RpcStatus status, Action<Action> defer)
    {
        Frame?.Dispose();
        Frame = null;
        defer(() => Complete(new RpcResult(status, null, 0, null)));
    }
}
