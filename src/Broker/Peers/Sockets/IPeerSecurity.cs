using System.Net.Security;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>The TLS and SASL with which a node connects to one listener of other nodes. Thread-safe.</summary>
internal interface IPeerSecurity
{
    bool UsesTls { get; }

    /// <summary>Runs the TLS handshake as a client.</summary>
    Task ConnectTlsAsync(SslStream stream, string host, CancellationToken cancellation);

    /// <summary>Returns null if the listener does not use SASL.</summary>
    ISaslClient? NewSaslClient(string host);

    /// <param name="failure">Null if the handshake and the login have succeeded.</param>
    void OnHandshake(PeerEndpoint peer, string? failure);
}
