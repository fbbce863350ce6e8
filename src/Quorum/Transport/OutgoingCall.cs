using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Transport;

/// <summary>A request to another node, from its encoding until its one result.</summary>
/// <remarks>It is encoded at once, at the caller's preferred version, because the caller may reuse the message before
/// the connection is ready. If the peer then turns out to be older, <see cref="TryLower"/> encodes it again.</remarks>
public sealed class OutgoingCall(ApiKey key, int correlationId, long timeoutMs, Action<RpcResult> completion)
{
    private Action<RpcResult>? _completion = completion;
    private string[] _topicNames = [];

    public ApiKey Key => key;

    public int CorrelationId => correlationId;

    public long DeadlineMs { get; private set; }

    public short Version { get; private set; }

    /// <summary>The reason why the request could not be encoded, or null.</summary>
    public string? Error { get; private set; }

    /// <summary>The encoded request, length included; null once it was sent.</summary>
    public EncodedFrame? Frame { get; private set; }

    public void StartTimeout(long nowMs) => DeadlineMs = nowMs + timeoutMs;

    public bool TryEncode(IApiMessage request, short version, string clientId)
    {
        _topicNames = OlderRequests.TopicNames(request);
        return TryEncode(request, version, clientId, isLowered: false);
    }

    /// <summary>Encodes the request again if the peer's version is older. The sender may have reused its message, so
    /// this starts from the frame.</summary>
    public bool TryLower(short version, string clientId)
    {
        if (version >= Version)
        {
            return true;
        }

        using EncodedFrame newer = TakeFrame();
        return RequestFrame.TryDecode(newer.ToArray().AsMemory(sizeof(int)), out _, out var body, out _, out _)
            && TryEncode(body!, version, clientId, isLowered: true);
    }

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

    private bool TryEncode(IApiMessage request, short version, string clientId, bool isLowered)
    {
        try
        {
            if (isLowered)
            {
                OlderRequests.Rewrite(request, version, _topicNames);
            }

            (Version, Frame) = (version, RequestFrame.Encode(request, version, correlationId, clientId));
            return true;
        }
        catch (UnsupportedFieldException error)
        {
            Error = error.Message;
            return false;
        }
    }
}
