using System.Net;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Network;

public sealed class DialerTests : IDisposable
{
    private static readonly IPAddress Second = SecondLoopback.Address;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public DialerTests() => _listener.Start();

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Dial_FirstAddressDropsPackets_ConnectsToTheNext(bool asClient)
    {
        using TcpListener full = new(Second, Port);
        full.Start(backlog: 1); // on macOS, 0 means the largest backlog
        using TcpClient filler = new(Second.AddressFamily), spare = new(Second.AddressFamily);
        await filler.ConnectAsync(Second, Port);
        _ = spare.ConnectAsync(Second, Port); // only Linux takes one more than the backlog
        Dialer dialer = new("kafka", Port)
        {
            Resolve = _ => Task.FromResult<IPAddress[]>([Second, IPAddress.Loopback]),
            Connect = (asClient ? SocketLink.NewDialer(new("", 1), new ClientOptions()) : new Dialer("", 1)).Connect,
        };

        using Socket socket = await dialer.DialAsync(default).WaitAsync(Wait.Timeout);

        Assert.Equal(_listener.LocalEndpoint, socket.RemoteEndPoint);
        Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
    }

    [Fact]
    public async Task Dial_HostGetsAnotherAddressWhileTheConnectHangs_FindsIt()
    {
        Queue<IPAddress> addresses = new([Second]);
        Dialer dialer = new("kafka", Port)
        {
            RedialInterval = TimeSpan.FromMilliseconds(200),
            Resolve = _ => Task.FromResult<IPAddress[]>(
                [addresses.TryDequeue(out IPAddress? old) ? old : IPAddress.Loopback]),
            Connect = (socket, target, cancellation) => target.Address.Equals(Second)
                ? new ValueTask(Task.Delay(Timeout.Infinite, cancellation))
                : socket.ConnectAsync(target, cancellation),
        };

        using Socket socket = await dialer.DialAsync(default).WaitAsync(Wait.Timeout);

        Assert.Equal(_listener.LocalEndpoint, socket.RemoteEndPoint);
    }

    /// <summary>No packet leaves, because the connect is replaced.</summary>
    [Theory]
    [InlineData("127.0.0.1", false, true)]
    [InlineData("::ffff:127.0.0.1", false, true)]
    [InlineData("192.0.2.1", true, true)]
    [InlineData("192.0.2.1", false, false)]
    public async Task Dial_LoopbackOrAProbe_TakesTheFirstRefusal(string host, bool isProbe, bool takesFirst)
    {
        List<string> calls = [];
        Dialer dialer = new(host, Port)
        {
            IsProbe = isProbe,
            SkipRetransmissions = _ => calls.Add("skip"),
            Connect = (_, _, _) =>
            {
                calls.Add("connect");
                throw new SocketException((int)SocketError.ConnectionRefused);
            },
        };

        await Assert.ThrowsAsync<SocketException>(() => dialer.DialAsync(default));

        Assert.Equal(takesFirst ? ["skip", "connect"] : ["connect"], calls);
    }

    [Fact]
    public async Task Lookup_IsSlow_IsSharedUntilItEnds()
    {
        List<TaskCompletionSource<IPAddress[]>> started = [];
        NameLookups lookups = new(_ =>
        {
            started.Add(new());
            return started[^1].Task;
        });

        Task both = Task.WhenAll(lookups.ResolveAsync("kafka"), lookups.ResolveAsync("kafka"));
        Assert.Single(started).SetResult([Second]);
        await both;

        Assert.False(lookups.ResolveAsync("kafka").IsCompleted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dial_AfterAFailedHandshake_StartsWithAnotherAddress(bool answersRotate)
    {
        int lookups = 0;
        using TcpListener other = new(Second, Port);
        other.Start();
        Dialer dialer = new("kafka", Port)
        {
            Resolve = _ => Task.FromResult<IPAddress[]>(
                answersRotate && lookups++ > 0 ? [IPAddress.Loopback, Second] : [Second, IPAddress.Loopback]),
            Connect = (socket, target, _) =>
            {
                socket.Connect(target);
                return default;
            },
        };

        using Socket first = await dialer.DialAsync(default);
        dialer.SkipAddress();
        using Socket second = await dialer.DialAsync(default);

        Assert.NotEqual(first.RemoteEndPoint, second.RemoteEndPoint);
    }

    [Fact]
    public async Task Dial_OpenConnection_DoesNotBlockAListenerOnItsLocalPort()
    {
        // An address of its own, so that no connection of another test shares the local port.
        using TcpListener target = new(Second, 0);
        target.Start();
        var at = (IPEndPoint)target.LocalEndpoint;
        using Socket socket = await new Dialer($"{at.Address}", at.Port).DialAsync(default);
        using TcpListener node = new((IPEndPoint)socket.LocalEndPoint!);

        Assert.Null(Record.Exception(node.Start));
    }

    [Fact]
    public async Task Dial_SystemAssignsPortsOfTheLocalCluster_GivesThemBack()
    {
        Queue<int> assigned = new([59092, 59093, 58080]);
        using TcpListener listener = new(Second, 0); // on 127.0.0.1, a local cluster may have these ports
        listener.Start();
        Dialer dialer = new($"{Second}", ((IPEndPoint)listener.LocalEndpoint).Port)
        {
            Connect = (socket, target, cancellation) =>
            {
                socket.Bind(new IPEndPoint(Second, assigned.TryDequeue(out int port) ? port : 0));
                return socket.ConnectAsync(target, cancellation);
            },
        };

        using Socket socket = await dialer.DialAsync(default);

        Assert.Empty(assigned);
        Assert.NotEqual(58080, ((IPEndPoint)socket.LocalEndPoint!).Port);
    }
}
