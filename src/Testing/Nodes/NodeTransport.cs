using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Testing.Nodes;

/// <summary>A node's outgoing connections, subject to pauses and kills.</summary>
internal sealed class NodeTransport(ITransport inner, NodeLifetime life) : ITransport
{
    public IRpcChannel Open(PeerEndpoint target, string purpose)
    {
        Channel channel = new(inner.Open(target, purpose), life);
        life.Own(channel);
        return channel;
    }

    public void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion) =>
        inner.Probe(target, timeout, status => life.Run(() => completion(status)));

    private sealed class Channel(IRpcChannel inner, NodeLifetime life) : IRpcChannel
    {
        public PeerEndpoint Target => inner.Target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            if (!life.IsDead)
            {
                inner.Send(request, maxVersion, timeout, response => life.Run(() => completion(response)));
            }
        }

        public void Disconnect() => inner.Disconnect();

        public void Dispose()
        {
            life.Disown(this);
            inner.Dispose();
        }
    }
}
