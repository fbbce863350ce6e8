using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>An outgoing request, encoded at the caller's preferred version.</summary>
internal sealed class OutgoingCall(string clientId)
{
    private readonly RequestHeader _header = new() { ClientId = clientId };
    private Action<RpcResult>? _completion;
    private long _timeoutMs;

    public ApiKey Key => (ApiKey)_header.RequestApiKey;

    public int CorrelationId => _header.CorrelationId;

    /// <summary>The object to decode the response into, or null for a new one.</summary>
    public IApiMessage? Reused { get; set; }

    public long DeadlineMs { get; private set; }

    public short Version => _header.RequestApiVersion;

    /// <summary>The encoded request, length included; null once it was sent.</summary>
    public EncodedFrame? Frame { get; private set; }

    /// <summary>Starts a call with an object that is new or has completed.</summary>
    public void Begin(int correlationId, long timeoutMs, Action<RpcResult> completion) =>
        (_header.CorrelationId, _timeoutMs, _completion) = (correlationId, timeoutMs, completion);

    public void Encode(IApiMessage request, short version)
    {
        (_header.RequestApiKey, _header.RequestApiVersion) = ((short)request.Key, version);
        Frame = RequestFrame.Encode(_header, request);
    }

    public void StartTimeout(long nowMs) => DeadlineMs = nowMs + _timeoutMs;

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
