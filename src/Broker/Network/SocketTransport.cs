using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Network;

/// <summary>Connections to other nodes over TCP.</summary>
public sealed class SocketTransport(string clientId, TimeProvider time, ILogger logger) : ITransport
{
    /// <summary>Null for plaintext.</summary>
    internal IPeerSecurity? Security { get; init; }

    /// <summary>Null for connections to brokers.</summary>
    internal SocketWatch? Watch { get; init; }

    /// <inheritdoc/>
    public void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion) =>
        _ = PortProbe.RunAsync(target, timeout, time, completion);

    /// <inheritdoc/>
    public IRpcChannel Open(PeerEndpoint target, string purpose) =>
        new PeerSocketChannel(target, purpose, clientId, time, logger) { Security = Security, Watch = Watch };
}
