using KRaftSharp.Broker.Network.Streams;

namespace KRaftSharp.Testing.Nodes;

/// <summary>An accepted connection that stalls while its node is paused.</summary>
internal sealed class NodeStream(IConnectionStream inner, NodeLifetime life) : IConnectionStream
{
    public async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        int received = await inner.ReceiveAsync(buffer);
        await life.Running;
        return life.IsDead ? 0 : received;
    }

    public async ValueTask SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        await life.Running;
        if (!life.IsDead)
        {
            await inner.SendAsync(segments);
        }
    }

    public void Abort() => inner.Abort();

    public void Dispose() => inner.Dispose();
}
