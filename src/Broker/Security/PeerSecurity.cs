using System.Net.Security;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Security;

/// <summary>The TLS and SASL with which this node connects to one listener of the other nodes.
/// <see cref="NodeSecurity"/> creates it from the config.</summary>
internal sealed class PeerSecurity(
    ListenerConfig config, ListenerTls? tls, Func<string, ISaslClient>? clients, ConditionBoard conditions)
    : IPeerSecurity
{
    /// <summary>Connects and sends nothing. A dedicated controller without credentials for the brokers' listener still
    /// learns from a refused connection that a broker has ended.</summary>
    public static IPeerSecurity WithoutCredentials { get; } = new ConnectOnly();

    public bool UsesTls => tls is not null;

    /// <summary>The reason why the last handshake or login has failed, or null.</summary>
    public string? LastFailure { get; private set; }

    public Task ConnectTlsAsync(SslStream stream, string host, CancellationToken cancellation) =>
        tls!.ConnectAsync(stream, host, cancellation);

    public ISaslClient? NewSaslClient(string host) => clients?.Invoke(host);

    public void OnHandshake(PeerEndpoint peer, string? failure)
    {
        LastFailure = failure;
        if (failure is not null)
        {
            tls?.OnConnectFailed();
        }

        string address = $"{peer.Host}:{peer.Port}";
        conditions.Report(FailureCodes.NodeLogin, address, failure is null
            ? null
            : new($"this node could not authenticate to {address} (listener {config.Name}, {config.Protocol}): "
                + failure));
    }

    private sealed class ConnectOnly : IPeerSecurity
    {
        public bool UsesTls => true;

        public Task ConnectTlsAsync(SslStream stream, string host, CancellationToken cancellation) =>
            throw new IOException("this controller has no credentials for inter.broker.listener.name");

        public ISaslClient? NewSaslClient(string host) => null;

        public void OnHandshake(PeerEndpoint peer, string? failure)
        {
        }
    }
}
