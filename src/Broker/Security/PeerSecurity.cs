using System.Net.Security;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Security;

internal sealed partial class PeerSecurity(
    ListenerConfig config, ListenerTls? tls, Func<string, ISaslClient>? clients, TimeProvider time, ILogger logger)
    : IPeerSecurity
{
    private const int LogIntervalMs = 10_000;

    private long _nextLogMs = long.MinValue;

    /// <summary>Connects and sends nothing. A dedicated controller without credentials for the brokers' listener still
    /// learns from a refused connection that a broker has ended.</summary>
    public static IPeerSecurity WithoutCredentials { get; } = new ConnectOnly();

    public bool UsesTls => tls is not null;

    public Task ConnectTlsAsync(SslStream stream, string host, CancellationToken cancellation) =>
        tls!.ConnectAsync(stream, host, cancellation);

    public ISaslClient? NewSaslClient(string host) => clients?.Invoke(host);

    public void OnHandshakeFailed(PeerEndpoint peer, string reason)
    {
        if (time.MonotonicMs() >= Volatile.Read(ref _nextLogMs))
        {
            Volatile.Write(ref _nextLogMs, time.MonotonicMs() + LogIntervalMs);
            LogFailed(logger, peer.Host, peer.Port, config.Name, config.Protocol, reason);
        }
    }

    [LoggerMessage(4765, LogLevel.Warning,
        "this node could not log in at {Host}:{Port} (listener {Listener}, {Protocol}): {Reason}. If that node is "
        + "running, see its log output and compare the ssl and sasl keys of both nodes")]
    private static partial void LogFailed(
        ILogger logger, string host, int port, string listener, string protocol, string reason);

    private sealed class ConnectOnly : IPeerSecurity
    {
        public bool UsesTls => true;

        public Task ConnectTlsAsync(SslStream stream, string host, CancellationToken cancellation) =>
            throw new IOException("this controller has no credentials for inter.broker.listener.name");

        public ISaslClient? NewSaslClient(string host) => null;

        public void OnHandshakeFailed(PeerEndpoint peer, string reason)
        {
        }
    }
}
