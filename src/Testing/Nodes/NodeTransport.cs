using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Testing.Nodes;

/// <summary>A node's outgoing connections, subject to pauses, kills and network partitions.</summary>
internal sealed class NodeTransport(
    ITransport inner, int nodeId, NodeLifetime life, NodeNetwork network, TimeProvider time) : ITransport
{
    public IRpcChannel Open(PeerEndpoint target, string purpose) => new Channel(this, inner.Open(target, purpose));

    public void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion) => inner.Probe(
        target, timeout, status => life.Run(() => completion(IsCut(target) ? RpcStatus.TimedOut : status)));

    private bool IsCut(PeerEndpoint target) => network.IsCut(nodeId, target.Port);

    // A lost message is detected only by its timeout.
    private void TimeOut(TimeSpan after, Action<RpcResult> completion)
    {
        ITimer? timer = null;
        timer = time.CreateTimer(
            _ =>
            {
                timer?.Dispose();
                completion(new RpcResult(RpcStatus.TimedOut, null, -1, null));
            },
            null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(after, Timeout.InfiniteTimeSpan);
    }

    private sealed class Channel(NodeTransport owner, IRpcChannel inner) : IRpcChannel
    {
        public PeerEndpoint Target => inner.Target;

        public void Send(
            Protocol.IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            if (owner.Life.IsDead)
            {
                return;
            }

            if (owner.IsCut(Target))
            {
                owner.TimeOut(timeout, completion);
                return;
            }

            inner.Send(request, maxVersion, timeout, response => owner.Life.Run(() =>
            {
                if (!owner.IsCut(Target))
                {
                    completion(response);
                    return;
                }

                response.Dispose();
                owner.TimeOut(timeout, completion);
            }));
        }

        public void Disconnect() => inner.Disconnect();

        public void Dispose() => inner.Dispose();
    }

    private NodeLifetime Life => life;
}
