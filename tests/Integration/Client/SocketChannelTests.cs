using System.Net;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A malformed or missing response causes an error and has no other effect.</summary>
// Runs alone, because one test counts the allocations of the whole process.
[Collection(nameof(SocketChannelTests))]
[CollectionDefinition(nameof(SocketChannelTests), DisableParallelization = true)]
public sealed class SocketChannelTests
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(10);
    private static readonly ClientOptions Options = new() { MaxResponseBytes = 64 * 1024 * 1024 };

    [Fact]
    public async Task Send_WellAnswered_GivesTheResponse()
    {
        await using HostileBroker broker = new(Metadata);
        await using IBrokerChannel channel = Open(broker.Address);

        Task<BrokerResponse>[] calls = [.. Enumerable.Range(0, 20).Select(_ => Call(channel, WaitLimit))];

        foreach (Task<BrokerResponse> call in calls)
        {
            using BrokerResponse response = await call;
            Assert.Equal("well", Assert.IsType<MetadataResponse>(response.Message).ClusterId);
        }

        Assert.Equal(1, broker.Connections);
    }

    public static TheoryData<byte[]> Garbage =>
    [
        HostileBroker.Frame(-1),
        HostileBroker.Frame(0),
        HostileBroker.Frame(int.MaxValue),
        HostileBroker.Frame(8, 1, 2, 3, 4, 5, 6, 7, 8),
        HostileBroker.Frame(4, 0, 0, 0, 77),
    ];

    [Theory]
    [MemberData(nameof(Garbage))]
    public async Task Send_GarbageComesBack_EndsAsDisconnected(byte[] garbage)
    {
        await using HostileBroker broker = new(_ => garbage);
        await using IBrokerChannel channel = Open(broker.Address);

        using BrokerResponse response = await Call(channel, WaitLimit);

        Assert.Equal(ResponseStatus.Disconnected, response.Status);
        Assert.Null(response.Message);
    }

    /// <summary>The frame claims a permitted 60 MB but has five bytes. Memory must follow the received size.</summary>
    [Fact]
    public async Task Send_LongResponseIsClaimedAndBreaksOff_TakesNoMemoryForIt()
    {
        await using HostileBroker broker = new(_ => HostileBroker.Frame(60_000_000, 0, 0, 0, 0, 1));
        await using IBrokerChannel channel = Open(broker.Address);
        long before = GC.GetTotalAllocatedBytes(precise: true);

        using BrokerResponse response = await Call(channel, TimeSpan.FromMilliseconds(300));

        Assert.Equal(ResponseStatus.TimedOut, response.Status);
        Assert.InRange(GC.GetTotalAllocatedBytes(precise: true) - before, 0, 20_000_000);
    }

    [Fact]
    public async Task Send_BrokerStaysSilent_TimesOutAndConnectsAnew()
    {
        int requested = 0;
        await using HostileBroker broker = new(id => Interlocked.Increment(ref requested) == 1 ? [] : Metadata(id));
        await using IBrokerChannel channel = Open(broker.Address);

        using BrokerResponse first = await Call(channel, TimeSpan.FromMilliseconds(200));
        using BrokerResponse second = await Call(channel, WaitLimit);

        Assert.Equal(ResponseStatus.TimedOut, first.Status);
        Assert.Equal(ResponseStatus.Ok, second.Status);
        Assert.Equal(2, broker.Connections);
    }

    [Fact]
    public async Task Abort_BrokerStaysSilent_FailsTheRequestAndConnectsAgain()
    {
        TaskCompletionSource received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using HostileBroker broker = new(id => received.TrySetResult() ? [] : Metadata(id));
        await using IBrokerChannel channel = Open(broker.Address);
        Task<BrokerResponse> pending = Call(channel, WaitLimit);
        await received.Task;

        ((IAbortableChannel)channel).Abort();
        using BrokerResponse first = await pending;
        using BrokerResponse second = await Call(channel, WaitLimit);

        Assert.Equal((ResponseStatus.Disconnected, ResponseStatus.Ok), (first.Status, second.Status));
        Assert.Contains("fenced", first.Reason);
    }

    [Fact]
    public async Task Send_ConnectionClosesUnderSeveral_EndsThemAll()
    {
        await using HostileBroker broker = new(_ => null);
        await using IBrokerChannel channel = Open(broker.Address);

        BrokerResponse[] responses = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => Call(channel, WaitLimit)));

        Assert.All(responses, response => Assert.Contains(
            response.Status, (ResponseStatus[])[ResponseStatus.Disconnected, ResponseStatus.Unreachable]));
    }

    [Fact]
    public async Task Send_NobodyListens_IsUnreachable()
    {
        TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        BrokerAddress address = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        listener.Stop();
        await using IBrokerChannel channel = Open(address);

        using BrokerResponse response = await Call(channel, WaitLimit);

        Assert.Equal(ResponseStatus.Unreachable, response.Status);
        Assert.Contains("refused", response.Reason!, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The listener's backlog is full, so a further connection attempt hangs.</summary>
    [Fact]
    public async Task Send_HostDoesNotRespond_IsUnreachableAfterTheConnectTimeout()
    {
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(0);
        int port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        using Socket first = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await first.ConnectAsync(IPAddress.Loopback, port);
        ClientOptions options = new() { ConnectTimeout = TimeSpan.FromMilliseconds(300) };
        await using IBrokerChannel channel = SocketRuntime.Create(options).Connector.Open(new("127.0.0.1", port));

        using BrokerResponse response = await Call(channel, WaitLimit);

        Assert.Equal(ResponseStatus.Unreachable, response.Status);
        Assert.Contains("no connection within", response.Reason!, StringComparison.Ordinal);
    }

    /// <summary>Requests from response callbacks are written together, after all received responses are
    /// delivered.</summary>
    [Fact]
    public async Task Send_WhileAResponseIsHandedOut_IsWrittenAfterwards()
    {
        int requested = 0;
        using ManualResetEventSlim isAwaited = new();
        await using HostileBroker broker = new(id =>
        {
            // After an earlier response, the test would go on in its own thread, and not in a callback.
            isAwaited.Wait(WaitLimit);
            Interlocked.Increment(ref requested);
            return Metadata(id);
        });
        await using IBrokerChannel channel = Open(broker.Address);

        (bool wasWrittenAtOnce, Task<BrokerResponse> next) = await Task.Run(() =>
        {
            var sending = SendFromCallbackAsync();
            isAwaited.Set();
            return sending;
        });

        Assert.False(wasWrittenAtOnce);
        using BrokerResponse second = await next;
        Assert.Equal(ResponseStatus.Ok, second.Status);

        async Task<(bool, Task<BrokerResponse>)> SendFromCallbackAsync()
        {
            using BrokerResponse first = await channel.SendAsync(
                new MetadataRequest { Topics = null }, VersionRange.All, WaitLimit, endsInline: true);
            Task<BrokerResponse> next = Call(channel, WaitLimit);
            return (SpinWait.SpinUntil(() => Volatile.Read(ref requested) > 1, TimeSpan.FromMilliseconds(200)), next);
        }
    }

    [Fact]
    public async Task Dispose_RequestUnderWay_EndsIt()
    {
        await using HostileBroker broker = new(_ => []);
        IBrokerChannel channel = Open(broker.Address);
        Task<BrokerResponse> call = Call(channel, WaitLimit);

        await channel.DisposeAsync();

        using BrokerResponse response = await call;
        Assert.NotEqual(ResponseStatus.Ok, response.Status);
    }

    [Fact]
    public async Task Send_EncoderThrows_FailsTheRequestAndConnectsAgain()
    {
        await using HostileBroker broker = new(Metadata);
        await using IBrokerChannel channel = Open(broker.Address);

        using BrokerResponse first = await channel
            .SendAsync(new MetadataRequest { Topics = [null!] }, VersionRange.All, WaitLimit).WaitAsync(WaitLimit);
        using BrokerResponse second = await Call(channel, WaitLimit);

        Assert.Equal((ResponseStatus.Unreachable, ResponseStatus.Ok), (first.Status, second.Status));
    }

    private static IBrokerChannel Open(BrokerAddress address) =>
        SocketRuntime.Create(Options).Connector.Open(address);

    private static Task<BrokerResponse> Call(IBrokerChannel channel, TimeSpan timeout) =>
        channel.SendAsync(new MetadataRequest { Topics = null }, VersionRange.All, timeout);

    private static byte[] Metadata(int correlationId)
    {
        using EncodedFrame frame = ResponseFrame.Encode(
            new MetadataResponse { ClusterId = "well" }, ApiTable.Get(ApiKey.Metadata)!.HighestVersion, correlationId);
        return frame.ToArray();
    }
}
