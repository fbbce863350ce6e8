using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Server;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>The server as systemd and Testcontainers see it.</summary>
[Trait("Category", "Slow")]
public sealed class ServiceTests : IDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly Socket _systemd;
    private Process? _server;

    public ServiceTests()
    {
        Require.Linux("systemd");
        _systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    }

    public void Dispose()
    {
        _server?.Kill();
        _server?.WaitForExit();
        _server?.Dispose();
        _systemd.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Server_NewSingleNode_ReportsReadyAndStopping()
    {
        Process server = Start(otherVoters: "");
        Task<string> output = server.StandardOutput.ReadToEndAsync();

        Assert.StartsWith("READY=1\n", await ReceiveAsync());
        using Process kill = Process.Start("sh", ["-c", $"kill {server.Id}"]);
        Assert.StartsWith("STOPPING=1\n", await ReceiveAsync());

        await server.WaitForExitAsync().WaitAsync(WaitLimit);
        Assert.Equal(0, server.ExitCode);
        Assert.Matches(
            @"(?s)Transitioning from RECOVERY to RUNNING.*Kafka Server started.*127\.0\.0\.1:[1-9]", await output);
    }

    [Fact]
    public async Task Server_NewNodeOfACluster_IsNotFormattedAndNeverReady()
    {
        Process server = Start(otherVoters: $",2@127.0.0.1:{TestServer.FreePort()}");

        Assert.Contains("is not formatted", await server.StandardOutput.ReadToEndAsync().WaitAsync(WaitLimit));
        Assert.Equal(0, _systemd.Available);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public void Notifier_UnusableSocket_Warns(int nameLength)
    {
        using StringWriter output = new();
        using LineLoggerFactory loggers = new(output, new LogLevels(), TimeProvider.System);

        new ServiceNotifier($"{_directory}/{new string('x', nameLength)}", loggers.CreateLogger("test")).Ready();

        Assert.Contains("NOTIFY_SOCKET", output.ToString());
    }

    [Fact]
    public void DefaultAdminPort_Taken_IsReplaced()
    {
        int port = TestServer.FreePort();
        string url = $"http://127.0.0.1:{port}";
        Assert.Equal(url, DefaultAdminPort.OrFree(url));

        using TcpListener other = new(IPAddress.Loopback, port);
        other.Start();
        Assert.NotEqual(url, DefaultAdminPort.OrFree(url));
    }

    [Fact]
    public void Ipv6Loopback_OnlyBesideIpv4Loopback_AndOnlyIfFree()
    {
        bool hasIpv6 = NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(it => it.GetIPProperties().UnicastAddresses)
            .Any(it => it.Address.Equals(IPAddress.IPv6Loopback));
        using ListenerSockets sockets = new();
        IPEndPoint bound = new(IPAddress.Loopback, TestServer.FreePort());

        Assert.Null(sockets.TryListenOnIpv6Loopback(new IPEndPoint(IPAddress.Any, bound.Port), 1));
        using Socket? second = sockets.TryListenOnIpv6Loopback(bound, 1);
        Assert.Equal(hasIpv6 ? $"[::1]:{bound.Port}" : null, second?.LocalEndPoint?.ToString());
        Assert.Null(sockets.TryListenOnIpv6Loopback(bound, 1));
    }

    private Process Start(string otherVoters)
    {
        (string file, int port) = ($"{_directory}/server.properties", TestServer.FreePort());
        File.WriteAllText(file, $"""
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:{port}{otherVoters}
            log.dirs={_directory}/data
            """);
        _systemd.Bind(new UnixDomainSocketEndPoint($"\0{_directory}"));
        string[] arguments = [typeof(Cli.Tool).Assembly.Location, "server", "--config", file, "--format-single-node"];
        return _server = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            Environment = { ["NOTIFY_SOCKET"] = $"@{_directory}" },
        })!;
    }

    private async Task<string> ReceiveAsync()
    {
        byte[] buffer = new byte[256];
        return Encoding.UTF8.GetString(buffer, 0, await _systemd.ReceiveAsync(buffer).WaitAsync(WaitLimit));
    }
}
