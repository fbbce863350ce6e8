using System.Net;
using System.Net.Sockets;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>Listeners on 0.0.0.0. On a machine without ::1, only IPv4 is tried.</summary>
public sealed class WildcardTests
{
    private static readonly IPAddress[] Loopbacks =
        HasIPv6Loopback() ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : [IPAddress.Loopback];

    [Fact]
    public async Task EveryKindOfListener_OnAllAddresses_ServesBothFamilies()
    {
        int[] ports = [.. Enumerable.Range(0, 4).Select(_ => TestServer.FreePort())];
        await using TestServer server = await TestServer.StartAsync(
            ("listeners", $"PLAINTEXT://0.0.0.0:{ports[0]},CONTROLLER://0.0.0.0:{ports[1]}"),
            ("advertised.listeners", $"PLAINTEXT://127.0.0.1:{ports[0]}"),
            ("controller.quorum.voters", $"1@127.0.0.1:{ports[1]}"),
            ("kraftsharp.admin.listeners", $"http://0.0.0.0:{ports[2]}"), ("kraftsharp.admin.tokens", "admin:token"),
            ("schema.registry.listeners", $"http://:{ports[3]}"));
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });

        foreach (IPAddress address in Loopbacks)
        {
            Assert.All(ports, port => Assert.True(Accepts(address, port), $"{address} {port}"));
            using HttpResponseMessage health =
                await http.GetAsync($"http://{new IPEndPoint(address, ports[2])}/healthz");
            Assert.Equal(HttpStatusCode.OK, health.StatusCode);
        }

        Assert.Equal("0.0.0.0", server.AdminAddress.Host);
    }

    [Fact]
    public async Task TwoListeners_OnOnePort_TakeOneFamilyEach()
    {
        (int kafka, int admin) = (TestServer.FreePort(), TestServer.FreePort());
        bool hasBoth = Loopbacks.Length == 2;
        int controller = TestServer.FreePort();
        await using TestServer server = await TestServer.StartAsync(
            ("listeners", $"A://0.0.0.0:{kafka},CONTROLLER://127.0.0.1:{controller}"
                + (hasBoth ? $",B://[::]:{kafka}" : "")),
            ("listener.security.protocol.map", "A:PLAINTEXT,B:PLAINTEXT,CONTROLLER:PLAINTEXT"),
            ("advertised.listeners", $"A://127.0.0.1:{kafka}"), ("inter.broker.listener.name", "A"),
            ("controller.quorum.voters", $"1@127.0.0.1:{controller}"), ("kraftsharp.admin.tokens", "admin:token"),
            ("kraftsharp.admin.listeners", $"http://0.0.0.0:{admin}" + (hasBoth ? $",http://[::1]:{admin}" : "")));

        Assert.All(Loopbacks, address => Assert.True(Accepts(address, kafka) && Accepts(address, admin)));
    }

    [Fact]
    public void Bind_WithoutIPv6_ServesIPv4()
    {
        using Socket socket = ListeningSockets.Bind(new IPEndPoint(IPAddress.Any, 0), false, hasIPv6: false);
        socket.Listen();

        Assert.Equal(AddressFamily.InterNetwork, socket.AddressFamily);
        Assert.True(Accepts(IPAddress.Loopback, ((IPEndPoint)socket.LocalEndPoint!).Port));
    }

    private static bool Accepts(IPAddress address, int port)
    {
        using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        return Record.Exception(() => socket.Connect(address, port)) is null;
    }

    private static bool HasIPv6Loopback() => Record.Exception(() =>
    {
        using TcpListener listener = new(IPAddress.IPv6Loopback, 0);
        listener.Start();
    }) is null;
}
