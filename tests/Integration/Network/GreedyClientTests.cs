using System.Net.Sockets;
using System.Reflection;
using System.Runtime.InteropServices;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Integration.Network;

/// <summary>The bounds on a client, through real sockets on both listeners.</summary>
[Trait("Category", "Slow")]
public sealed class GreedyClientTests
{
    private static readonly DescribeConfigsRequest.DescribeConfigsResource Broker =
        new() { ResourceType = 4, ResourceName = "1" };

    [Fact]
    public async Task Request_TooLargeToDecode_IsRejectedBeforeItIsRead()
    {
        await using TestServer server = await TestServer.StartAsync(("socket.request.max.bytes", "200000000"));
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        await connection.SendAsync([9, 0, 0, 0, 0, (byte)ApiKey.ListOffsets]);

        Assert.Null(await connection.ReceiveAsync());
    }

    [Fact]
    public async Task DescribeConfigs_ResourcesThatShareEntries_KeepTheirOwnKeysAndErrors()
    {
        await using TestServer server = await TestServer.StartAsync();
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        await connection.CreateTopicAsync("a");
        await connection.CreateTopicAsync("b");
        DescribeConfigsRequest request = new();
        request.Resources.AddRange("abxb".Select(static name =>
            new DescribeConfigsRequest.DescribeConfigsResource { ResourceType = 2, ResourceName = $"{name}" }));
        request.Resources[3].ConfigurationKeys = ["retention.ms"];

        var results = (await connection.CallAsync<DescribeConfigsResponse>(request, 4)).Results;

        int all = Math.Max(2, results[0].Configs.Count);
        Assert.Equal([all, all, 0, 1], results.Select(static result => result.Configs.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Request_WithMillionsOfElements_ClosesOnlyItsConnection(bool toController)
    {
        await using TestServer server = await TestServer.StartAsync();
        int port = toController ? server.ControllerPort : server.ClientPort;
        using RawConnection greedy = await RawConnection.OpenAsync(port);
        using RawConnection other = await RawConnection.OpenAsync(port);
        DescribeConfigsRequest request = new()
        {
            Resources = [new() { ResourceName = "", ConfigurationKeys = [.. Enumerable.Repeat("", 3_000_000)] }],
        };
        await greedy.SendAsync(RawConnection.Encode(request, 4));

        Assert.Null(await greedy.ReceiveAsync());
        await other.CallAsync<ApiVersionsResponse>(new ApiVersionsRequest(), 0);
    }

    [Fact]
    public async Task OffsetFetch_PartitionWithLongMetadataRepeated_ClosesTheConnection()
    {
        await using TestServer server = await TestServer.StartAsync(
            ("offsets.topic.num.partitions", "1"), ("offsets.topic.replication.factor", "1"));
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        await connection.CreateTopicAsync("t");
        OffsetCommitRequest commit = new() { GroupId = "g" };
        commit.Topics.Add(new() { Name = "t", Partitions = [new() { CommittedMetadata = new string('m', 4096) }] });
        do
        {
            await Task.Delay(10);
            await connection.CallAsync<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "g" }, 2);
        }
        while ((await connection.CallAsync<OffsetCommitResponse>(commit, 8)).Topics[0].Partitions[0].ErrorCode
            != ErrorCode.None);

        OffsetFetchRequest fetch = new() { GroupId = "g" };
        fetch.Topics = [new() { Name = "t", PartitionIndexes = [.. new int[50_000]] }];
        await connection.SendAsync(RawConnection.Encode(fetch, 5));

        Assert.True(await connection.ReceiveAsync() is null);
    }

    [Fact]
    public async Task RequestsSentAhead_WhileAnotherClientExhaustsTheMemory_AreAllServedInOrder()
    {
        await using TestServer server = await TestServer.StartAsync(
            ("socket.request.max.bytes", "100000"), ("queued.max.request.bytes", "100000"));
        using RawConnection stalled = await RawConnection.OpenAsync(server.ClientPort);
        await stalled.SendAsync([0, 1, 0x86, 0xA0, .. new byte[99_000]]);
        using RawConnection other = await RawConnection.OpenAsync(server.ClientPort);
        DescribeConfigsRequest request = new() { Resources = [Broker] };
        await other.SendAsync([.. Enumerable.Range(0, 600).SelectMany(i => RawConnection.Encode(request, 4, i))]);

        for (int i = 0; i < 600; i++)
        {
            await other.ReceiveAsync<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, i);
        }
    }

    [Theory]
    [InlineData(10, ErrorCode.None)]
    [InlineData(20_000, ErrorCode.ShareSessionNotFound)]
    public async Task ShareSession_WithManyUnknownPartitions_IsNotKept(int partitions, ErrorCode expected)
    {
        await using TestServer server = await TestServer.StartAsync();
        using RawConnection connection = await RawConnection.OpenAsync(server.ClientPort);
        ShareFetchRequest.FetchTopic topic = new() { TopicId = await connection.CreateTopicAsync("shared") };
        topic.Partitions.AddRange(Enumerable.Range(1, partitions).Select(
            static index => new ShareFetchRequest.FetchPartition { PartitionIndex = index }));
        ShareFetchRequest request = new() { GroupId = "g", MemberId = "m", MaxRecords = 1, Topics = [topic] };
        ShareFetchResponse first = await connection.CallAsync<ShareFetchResponse>(request, 1);
        Assert.Equal(partitions, first.Responses[0].Partitions.Count);

        (request.ShareSessionEpoch, request.Topics) = (1, []);
        Assert.Equal(expected, (await connection.CallAsync<ShareFetchResponse>(request, 1)).ErrorCode);
    }

    [Fact]
    public void AcceptedSocket_Configured_HasKeepAlive()
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        SocketListener.Configure(socket, new ListenerLimits());

        Assert.NotEqual(0, (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive)!);
    }

    [Fact]
    public void AcceptedSocket_WhoseReaderStalls_TakesFewBytes()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux limits the unsent bytes.");
        using TcpListener listener = new(System.Net.IPAddress.Loopback, 0);
        listener.Start();
        using Socket reader = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        reader.ReceiveBufferSize = 65_536;
        reader.Connect(listener.LocalEndpoint);
        using Socket socket = listener.AcceptSocket();
        SocketListener.Configure(socket, new ListenerLimits());
        socket.Blocking = false;

        Assert.InRange(socket.Send(new byte[8 << 20], SocketFlags.None, out _), 1, 512 * 1024);
    }

    [Fact]
    public void FileSender_Imports_AreNamesThatMuslExports() => Assert.Equal(
        ["send", "sendfile"],
        typeof(FileSender).GetMethods(BindingFlags.NonPublic | BindingFlags.Static)
            .Select(static method => method.GetCustomAttribute<LibraryImportAttribute>()?.EntryPoint)
            .OfType<string>().Order(StringComparer.Ordinal));
}
