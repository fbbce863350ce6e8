using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Transport;

/// <summary>Outgoing connections of this node; sockets in production, the simulated network in tests.</summary>
public interface ITransport
{
    /// <summary>Opens a channel that connects on the first send and reconnects after a failure.</summary>
    /// <param name="target">The endpoint to connect to.</param>
    /// <param name="purpose">The channel's name in log messages. Each purpose and target has its own
    /// connection.</param>
    IRpcChannel Open(PeerEndpoint target, string purpose);

    /// <summary>Tests if an address accepts connections. Calls back once, on any thread.</summary>
    void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion)
    {
        IRpcChannel channel = Open(target, "liveness");
        channel.Send(new ApiVersionsRequest(), maxVersion: 0, timeout, result =>
        {
            result.Dispose();
            channel.Dispose();
            completion(result.Status);
        });
    }
}
