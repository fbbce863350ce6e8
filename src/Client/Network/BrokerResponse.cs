using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Network;

/// <summary>The result of a request. Byte fields of the message use a pooled buffer until this is disposed.</summary>
internal sealed class BrokerResponse(
    ResponseStatus status, IApiMessage? message, short version, string? reason, IDisposable? buffer) : IDisposable
{
    private IDisposable? _buffer = buffer;

    public ResponseStatus Status => status;

    /// <summary>The decoded response; null after a failure, or if no response was expected.</summary>
    public IApiMessage? Message => message;

    /// <summary>The negotiated API version. Valid only on success.</summary>
    public short Version => version;

    /// <summary>True when the next response is already buffered and also completes inline. A handler can wait for it
    /// and process both together.</summary>
    public bool HasNextResponse { get; init; }

    /// <summary>The description of the failure; null on success.</summary>
    public string? Reason => reason;

    /// <summary>The error code that corresponds to <see cref="Status"/>.</summary>
    public ErrorCode TransportError => status switch
    {
        ResponseStatus.Ok => ErrorCode.None,
        ResponseStatus.TimedOut => ErrorCode.RequestTimedOut,
        ResponseStatus.AuthenticationFailed => ErrorCode.SaslAuthenticationFailed,
        ResponseStatus.UnsupportedVersion => ErrorCode.UnsupportedVersion,
        _ => ErrorCode.NetworkException,
    };

    /// <summary>True if the connection failed before its first response, and not by a timeout, for lack of a
    /// token or at a limit of logins.</summary>
    internal bool IsConnectError { get; init; }

    /// <summary>The broker that responded to a request for any broker.</summary>
    internal BrokerAddress? From { get; set; }

    /// <summary>The memory that this response keeps alive; 0 if unknown.</summary>
    internal int BufferBytes => (_buffer as FrameBytes)?.Capacity ?? 0;

    /// <summary>The time at which a consumer's inbox got it. The poll that handles it can be much later.</summary>
    internal long ArrivedMs { get; set; }

    internal bool IsPortClosed { get; init; }

    /// <summary>True if this repeats the result of an earlier attempt during the reconnect backoff.</summary>
    internal bool IsFromBackoff { get; init; }

    public void Dispose() => Interlocked.Exchange(ref _buffer, null)?.Dispose();

    internal static BrokerResponse Failed(ResponseStatus status, string? reason) =>
        new(status, null, -1, reason, null);
}
