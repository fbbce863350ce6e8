using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Network;

/// <summary>Response order on a connection, and connection limits.</summary>
public sealed class PipelineTests
{
    private const short MetadataVersion = 12;

    [Fact]
    public async Task Requests_SentTogether_AreAnsweredInOrder()
    {
        const int Count = 300;
        await using TestServer server = await TestServer.StartAsync();
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        List<byte> all = [];
        for (int i = 0; i < Count; i++)
        {
            all.AddRange(RawConnection.Encode(new MetadataRequest { Topics = [] }, MetadataVersion, i));
        }

        await connection.SendAsync([.. all]);

        for (int i = 0; i < Count; i++)
        {
            await connection.ReceiveAsync<MetadataResponse>(ApiKey.Metadata, MetadataVersion, i);
        }
    }

    [Fact]
    public async Task Produce_WithoutAcknowledgement_SendsNothing()
    {
        await using TestServer server = await TestServer.StartAsync();
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        await connection.CreateTopicAsync("quiet");
        await connection.SendAsync(RawConnection.Encode(ProduceOf("quiet", acks: 0), 9, 1));
        await connection.SendAsync(RawConnection.Encode(new MetadataRequest { Topics = [] }, MetadataVersion, 2));

        await connection.ReceiveAsync<MetadataResponse>(ApiKey.Metadata, MetadataVersion, 2);

        await WaitForEndAsync(connection, "quiet", 1);
    }

    [Fact]
    public async Task ManyProduces_SentTogether_GetRisingOffsetsInOrder()
    {
        const int Count = 100;
        await using TestServer server = await TestServer.StartAsync();
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        await connection.CreateTopicAsync("many");
        List<byte> all = [];
        for (int i = 0; i < Count; i++)
        {
            all.AddRange(RawConnection.Encode(ProduceOf("many", acks: -1), 9, i));
        }

        await connection.SendAsync([.. all]);

        for (int i = 0; i < Count; i++)
        {
            var response = await connection.ReceiveAsync<ProduceResponse>(ApiKey.Produce, 9, i);
            Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
            Assert.Equal(i, response.Responses[0].PartitionResponses[0].BaseOffset);
        }
    }

    [Fact]
    public async Task MoreRequestsThanMayWait_WithoutAcknowledgement_AreAllCarriedOut()
    {
        const int Count = 200;
        await using TestServer server = await TestServer.StartAsync(("queued.max.requests", "4"));
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        await connection.CreateTopicAsync("bounded");
        for (int i = 0; i < Count; i++)
        {
            await connection.SendAsync(RawConnection.Encode(ProduceOf("bounded", acks: 0), 9, i));
        }

        await WaitForEndAsync(connection, "bounded", Count);
    }

    [Fact]
    public async Task Connections_BeyondTheLimitOfTheirAddress_AreClosed()
    {
        // The node's own connections to its controller count too.
        await using TestServer server = await TestServer.StartAsync(("max.connections.per.ip", "8"));
        List<RawConnection> open = [];
        int refused = 0;
        for (int i = 0; i < 12; i++)
        {
            open.Add(await RawConnection.OpenAsync(server.ClientPort));
            await open[^1].SendAsync(RawConnection.Encode(new MetadataRequest { Topics = [] }, MetadataVersion));
            refused += await open[^1].ReceiveAsync() is null ? 1 : 0;
        }

        Assert.InRange(refused, 4, 11);
        open.ForEach(connection => connection.Dispose());
    }

    [Fact]
    public async Task RequestMemory_UsedUpByOneConnection_HoldsUpNobodyElseOnceItIsDone()
    {
        await using TestServer server = await TestServer.StartAsync(
            ("socket.request.max.bytes", "100000"), ("queued.max.request.bytes", "100000"));
        using RawConnection slow = await RawConnection.OpenAsync(server.ClientPort);
        byte[] request = RawConnection.Encode(
            new MetadataRequest { Topics = [new() { Name = new string('t', 30_000) }] }, MetadataVersion);
        await slow.SendAsync(request[..^1]);
        List<RawConnection> idle = [];
        for (int i = 0; i < 20; i++)
        {
            idle.Add(await RawConnection.OpenAsync(server.ClientPort));
            await idle[^1].CallAsync<MetadataResponse>(new MetadataRequest { Topics = [] }, MetadataVersion);
        }

        await slow.SendAsync(request[^1..]);

        await slow.ReceiveAsync<MetadataResponse>(ApiKey.Metadata, MetadataVersion);
        idle.ForEach(connection => connection.Dispose());
    }

    [Fact]
    public async Task Connection_IdleTooLong_IsClosed()
    {
        await using TestServer server = await TestServer.StartAsync(("connections.max.idle.ms", "200"));
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);

        Assert.Null(await connection.ReceiveAsync());
    }

    // Records with acks=0 become visible only after their flush.
    private static Task WaitForEndAsync(RawConnection connection, string topic, long end) => Wait.UntilAsync(async () =>
        (await connection.CallAsync<ListOffsetsResponse>(RawTopics.LatestOf(topic), 7)).Topics[0].Partitions[0].Offset
        == end);

    private static ProduceRequest ProduceOf(string topic, short acks) =>
        RawTopics.ProduceOf(topic, Batch(), acks: acks);

    private static byte[] Batch()
    {
        using RecordBatchBuilder builder = new();
        builder.Append(0, "key"u8.ToArray(), "value"u8.ToArray());
        return builder.Build().ToArray();
    }
}
