using System.Diagnostics;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Tests.Integration.Disks;

/// <summary>A server process whose only socket thread is blocked in a write.</summary>
[Trait("Category", "Slow")]
public sealed class HangingWriteTests : IDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly int _port = TestServer.FreePort();
    private readonly int _adminPort = TestServer.FreePort();
    private Process? _server;

    private string Address => $"127.0.0.1:{_port}";

    public void Dispose()
    {
        _server?.Kill();
        _server?.WaitForExit();
        _server?.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    // Without them a server still works, but hands each request to the pool and needs more CPU time.
    [Fact]
    public void RuntimeSockets_OfThisRuntime_AreFound() =>
        Assert.Equal(!OperatingSystem.IsWindows(), RuntimeSockets.Find() is not null);

    [Fact]
    public async Task Server_SocketThreadBlocked_ServesOldAndNewConnectionsAndHttp()
    {
        Require.Linux("the socket threads that this test blocks");
        _server = Start();
        await ReadUntilAsync("Kafka Server started");
        await using KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = Address });
        await admin.Topics.CreateAsync(new NewTopic("well"));
        await admin.Topics.CreateAsync(
            new NewTopic("ill") { Configs = new Dictionary<string, string> { ["segment.ms"] = "1" } });
        await using KafkaProducer old = NewProducer();
        await using KafkaProducer victim = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = Address, Acks = Acks.None, EnableIdempotence = false });
        await SendAsync(old, "well", 1000);
        await SendAsync(victim, "ill", 1000);

        // The next record rolls the segment, which writes this file. Opening a pipe waits for a reader.
        string pipe = $"{_directory}/data/ill-0/{0:D20}.index.tmp";
        using Process mkfifo = Process.Start("mkfifo", [pipe]);
        await mkfifo.WaitForExitAsync();
        await SendAsync(victim, "ill", 2000);
        await ReadUntilAsync("The writes to ill-0 in");

        Assert.Equal(1, (await SendAsync(old, "well", 2000)).Offset);
        await using KafkaProducer fresh = NewProducer();
        Assert.Equal(2, (await SendAsync(fresh, "well", 3000)).Offset);
        using HttpClient http = new();
        Assert.Contains("brokers", await http.GetStringAsync(new Uri($"http://127.0.0.1:{_adminPort}/v1/overview")));
        Assert.False(File.Exists(Path.ChangeExtension(pipe, null)));
    }

    private static async Task<RecordMetadata> SendAsync(KafkaProducer producer, string topic, long timestampMs) =>
        await producer.SendAsync(new ProducerRecord { Topic = topic, Value = new byte[1], TimestampMs = timestampMs });

    private KafkaProducer NewProducer() => KafkaProducer.Create(new ProducerOptions { BootstrapServers = Address });

    private Process Start()
    {
        (string file, int controllerPort) = ($"{_directory}/server.properties", TestServer.FreePort());
        File.WriteAllText(file, $"""
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://{Address},CONTROLLER://127.0.0.1:{controllerPort}
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:{controllerPort}
            kraftsharp.disk.stall.timeout.ms=1000
            log.dirs={_directory}/data
            kraftsharp.admin.listeners=http://127.0.0.1:{_adminPort}
            """);
        string[] arguments = [typeof(Cli.Tool).Assembly.Location, "server", "--config", file, "--format-single-node"];
        return Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"] = "1" },
        })!;
    }

    private async Task ReadUntilAsync(string text)
    {
        while (await _server!.StandardOutput.ReadLineAsync().WaitAsync(WaitLimit) is { } line)
        {
            if (line.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"the server ended without the line '{text}'");
    }
}
