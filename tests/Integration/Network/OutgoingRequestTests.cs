using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Client;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Network;

public sealed class OutgoingRequestTests
{
    private static readonly int[] Sizes = [10, 5000, 60_000, 8_000_000, 0, 65_536, 10];

    [Fact]
    public async Task NodeChannel_RequestsBeyondTheSocketBuffer_AllArriveAtThePeersVersion()
    {
        await using HostileBroker peer = new((_, at, id) => HostileBroker.Encode(new ProduceResponse(), at, id))
        {
            Handshake = (version, id) => HostileBroker.Versions(version, id, (ApiKey.Produce, 9)),
        };
        using IRpcChannel channel = new SocketTransport("node", TimeProvider.System, NullLogger.Instance)
            .Open(new PeerEndpoint(1, peer.Address.Host, peer.Address.Port), "test");
        await CallAsync(1);

        Assert.All(await Task.WhenAll(Sizes.Select(CallAsync)), result => Assert.Equal((RpcStatus.Ok, 9), result));

        Task<(RpcStatus, int)> CallAsync(int size)
        {
            TaskCompletionSource<(RpcStatus, int)> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
            channel.Send(
                Produce(size), 10, Wait.Timeout, response => done.SetResult((response.Status, response.Version)));
            return done.Task;
        }
    }

    [Fact]
    public async Task RequestBuffer_SmallAndLargeSegments_ReachAStreamUnchanged()
    {
        RequestBuffer buffer = new();
        using MemoryStream expected = new(), written = new();
        foreach (EncodedFrame frame in Sizes.Select(size => RequestFrame.Encode(Produce(size), 9, size, "c")))
        {
            expected.Write(frame.ToArray());
            buffer.Add(frame);
        }

        await buffer.WriteAsync(written);

        Assert.True(expected.ToArray().AsSpan().SequenceEqual(written.ToArray()));
        Assert.True(buffer.IsEmpty);
    }

    private static ProduceRequest Produce(int size)
    {
        byte[] records = new byte[size];
        new Random(size).NextBytes(records);
        return new() { TopicData = [new() { Name = "t", PartitionData = [new() { Records = records }] }] };
    }
}
