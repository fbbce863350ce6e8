using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Hosting;

[Trait("Category", "Slow")]
public sealed class ServerStartTests : IDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly int _controllerPort = TestServer.FreePort();

    private string Listeners => $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{_controllerPort}";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://")]
    [InlineData("kraftsharp.admin.listeners", "http://")]
    [InlineData("schema.registry.listeners", "http://")]
    public void Create_PortIsTaken_IsRefusedBeforeAnyFileIsOpened(string key, string prefix)
    {
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        Dictionary<string, string> properties =
            new() { ["listeners"] = Listeners, ["kraftsharp.admin.listeners"] = "" };
        properties[key] = prefix + other.LocalEndpoint;
        ServerDefaults.AddTo(properties, _directory);

        // The directory is not formatted, so opening it first would give another error.
        Assert.Contains("port is in use", Assert.Throws<NodeConfigException>(
            () => new KafkaServer(NodeConfig.Parse(properties), NullLoggerFactory.Instance, _ => { })).Message);
        Assert.Empty(Directory.GetFileSystemEntries(_directory));
    }

    [Fact]
    public async Task Start_PortZero_AdvertisesTheBoundPort()
    {
        await using KafkaServer server = Create([]);
        await server.StartAsync().WaitAsync(WaitLimit);
        using RawConnection connection = await RawConnection.OpenAsync(server.Ports["PLAINTEXT"]);
        MetadataResponse response = await connection.CallAsync<MetadataResponse>(new MetadataRequest(), 12);
        Assert.Equal(server.Ports["PLAINTEXT"], Assert.Single(response.Brokers).Port);
    }

    [Fact]
    public async Task Start_NoController_EndsWithTheCause()
    {
        await using KafkaServer server = Create(new()
        {
            ["process.roles"] = "broker",
            ["listeners"] = "PLAINTEXT://127.0.0.1:0",
            ["controller.quorum.voters"] = $"9@127.0.0.1:{_controllerPort}",
            ["initial.broker.registration.timeout.ms"] = "1",
        });
        Assert.Contains("no active controller is reachable", await StartErrorAsync(server));
    }

    [Fact]
    public async Task Start_VoterWithThisIdResponds_IsRefused()
    {
        await using KafkaServer first = Create(new() { ["log.dirs"] = Path.Combine(_directory, "first") });
        await first.StartAsync().WaitAsync(WaitLimit);
        NodeConfig second = NodeConfig.Parse(new Dictionary<string, string>(first.Node.Config.Properties)
        {
            ["process.roles"] = "controller",
            ["listeners"] = "CONTROLLER://127.0.0.1:0",
        });
        StartMonitor monitor = new(
            second, new SocketTransport("second", TimeProvider.System, NullLogger.Instance), NullLogger.Instance);

        // A probe that times out on a busy machine finds nothing.
        Exception? error = null;
        await Wait.UntilAsync(
            async () => (error = await Xunit.Record.ExceptionAsync(monitor.CheckVoterIsAbsentAsync)) is not null,
            () => "the voter is found");
        Assert.Contains("node.id 1 is taken", error!.Message);
    }

    [Fact]
    public async Task Start_TieredTopicInTheMetadata_IsRefusedWhileFenced()
    {
        await using KafkaServer server = Create(
            [], new TopicRecord { Name = "t", TopicId = new Prng(2).NextUuid() },
            new ConfigRecord { ResourceType = 2, ResourceName = "t", Name = "remote.storage.enable", Value = "true" });
        Assert.Contains("Topic t has remote.storage.enable=true", await StartErrorAsync(server));
        Assert.True(server.Node.Image.Cluster.Broker(1)!.IsFenced);
    }

    [Fact]
    public async Task Process_ConfiguredByVariables_SurvivesQuitAndShutsDownOnHangUp()
    {
        Require.Linux("an env that resets signals");
        // env resets the signals, which the tests may have inherited as ignored (nohup).
        string tool = typeof(Cli.Tool).Assembly.Location;
        using Process process = Process.Start(
            new ProcessStartInfo("env", ["--default-signal=HUP,QUIT", "dotnet", tool, "server", "--data", "unused"])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["CLUSTER_ID"] = "my-cluster",
                    ["KAFKA_LISTENERS"] = Listeners,
                    ["KAFKA_LOG_DIR"] = _directory,
                    ["KAFKA_NUM_IO_THREADS"] = "4",
                    ["KAFKA_KRAFTSHARP_ADMIN_LISTENERS"] = "",
                },
            })!;
        try
        {
            string output = await ReadUntilAsync(process, "Kafka Server started");
            using Process quit = Process.Start("sh", ["-c", $"kill -QUIT {process.Id}"]);
            await ReadUntilAsync(process, "SIGQUIT is ignored");
            using Process kill = Process.Start("sh", ["-c", $"kill -HUP {process.Id}"]);
            Assert.Contains("node 1: shut down", await process.StandardOutput.ReadToEndAsync().WaitAsync(WaitLimit));
            Assert.Contains("num.io.threads has no effect", output);
            Assert.Contains("--data has no effect", await process.StandardError.ReadToEndAsync().WaitAsync(WaitLimit));
            Assert.Contains("cluster.id=my-cluster", File.ReadLines(Path.Combine(_directory, "meta.properties")));
        }
        finally
        {
            process.Kill();
        }
    }

    private static async Task<string> ReadUntilAsync(Process process, string text)
    {
        string output = "";
        while (!output.Contains(text, StringComparison.Ordinal))
        {
            output += await process.StandardOutput.ReadLineAsync().WaitAsync(WaitLimit)
                ?? throw new EndOfStreamException(output);
        }

        return output;
    }

    private static async Task<string> StartErrorAsync(KafkaServer server) =>
        (await Assert.ThrowsAsync<NodeConfigException>(() => server.StartAsync().WaitAsync(WaitLimit))).Message;

    private KafkaServer Create(Dictionary<string, string> properties, params IMetadataRecord[] metadata)
    {
        properties.TryAdd("listeners", Listeners);
        properties["kraftsharp.admin.listeners"] = "";
        ServerDefaults.AddTo(properties, _directory);
        NodeConfig config = NodeConfig.Parse(properties);
        StorageFormatter.Format(new DiskStorage(), config, new StorageFormat(
            "test", [.. Bootstrap.LatestProduction, .. metadata.Select(record => new VersionedRecord(record, 0))]));
        return new KafkaServer(config, NullLoggerFactory.Instance, static error => Assert.Fail(error.ToString()));
    }
}
