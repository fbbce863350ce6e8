using System.Net.Sockets;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Network;

/// <summary>The reconnect backoff and the connect timeout for one broker.</summary>
/// <remarks>Guarded by its channel's lock.</remarks>
internal sealed class ConnectBackoff(ClientOptions options)
{
    private readonly Prng _random = new((ulong)Random.Shared.NextInt64());
    private readonly SetupTimeouts _timeouts = new(
        (long)options.ConnectTimeout.TotalMilliseconds, (long)options.ConnectTimeoutMax.TotalMilliseconds);

    private BrokerResponse? _backoffResult;
    private long _backoffUntilMs;

    /// <summary>The number of consecutive failures.</summary>
    public int Failures { get; private set; }

    /// <summary>The connect timeout. It grows with each failure, to allow for slow networks (KIP-601).</summary>
    public TimeSpan Timeout => TimeSpan.FromMilliseconds(_timeouts.After(Failures));

    /// <summary>Returns the result for requests during the backoff; null if connecting is allowed.</summary>
    public BrokerResponse? BackoffResultAt(long nowMs) => nowMs < _backoffUntilMs ? _backoffResult : null;

    public void Connected()
    {
        Failures = 0;
        _backoffResult = null;
    }

    /// <returns>The result for the pending requests.</returns>
    public BrokerResponse Failed(string reason, Exception error, long nowMs)
    {
        TimeSpan pause = _random.Backoff(options.ReconnectBackoff, options.ReconnectBackoffMax, ++Failures)
            + (error is LoginLimitException ? LoginLimitException.Wait : TimeSpan.Zero);
        _backoffUntilMs = nowMs + (long)pause.TotalMilliseconds;
        ResponseStatus status =
            ConnectionErrors.IsAuthenticationError(error) ? ResponseStatus.AuthenticationFailed
                : ResponseStatus.Unreachable;
        _backoffResult = Result(isFromBackoff: true);
        return Result(isFromBackoff: false);

        BrokerResponse Result(bool isFromBackoff) => new(status, null, -1, reason, null)
        {
            IsConnectError =
                error is not (OperationCanceledException or TokenUnavailableException or LoginLimitException),
            IsPortClosed = error is SocketException { SocketErrorCode: SocketError.ConnectionRefused },
            IsFromBackoff = isFromBackoff,
        };
    }
}
