using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Scripts;

/// <summary>Runs <c>kraftsharp dev</c> with real nodes.</summary>
public sealed class DevClusterTests : IAsyncLifetime
{
    private readonly DevNodes _nodes = new();

    public ValueTask InitializeAsync() => _nodes.InitializeAsync();

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task Cluster_KilledPausedAndStopped_KeepsItsRecords()
    {
        // The nodes must neither keep the second pipe nor receive the hangup of the command's process group.
        string up = await _nodes.InShellAsync(
            "set -m; \"$@\" 7>&1 & group=$!; wait $group && { kill -HUP -- -$group 2>/dev/null; true; }", _nodes.Up);
        Assert.StartsWith($"node 1  kafka {_nodes.AddressOf(1)}  controller ", up, StringComparison.Ordinal);
        await _nodes.CreateTopicAsync("orders");
        await _nodes.ProduceAsync("orders", ["key\tone"]);
        Assert.Equal(up, await _nodes.DevAsync("up"));

        await _nodes.DevAsync("kill", "2");
        await _nodes.DevAsync("pause", "3");
        await Wait.UntilAsync(async () => (await _nodes.DevAsync("status")).Contains("(paused)"));
        Assert.Matches(@"^node 1 .* up pid \d+\nnode 2 .* down\n", await _nodes.DevAsync("status"));
        await _nodes.DevAsync("resume", "3");
        await _nodes.DevAsync("start", "2");
        Assert.Equal("node 2 is up already\n", await _nodes.DevAsync("start", "2"));
        await _nodes.DevAsync("stop", "1");
        string log = await _nodes.DevAsync("logs", "1");
        Assert.Contains("node 1: shut down", log, StringComparison.Ordinal);
        Assert.Matches("role changed from .* to (Leader|Follower)", log);
        Assert.DoesNotMatch(@"changed from (\w+) to \1|Prospective to Unattached", log);

        await _nodes.DevAsync("down");
        Assert.Empty(Directory.GetFiles(_nodes.PathOf(), "*.pid"));
        await _nodes.DevAsync("up", "--timeout", "300");
        Assert.Equal("one\n", await _nodes.ToolAsync("consume", "orders", "--from-beginning", "--until-end"));
    }

    [Fact]
    public async Task Node_FirstStart_LogsAFewLinesAndIsFoundThroughALink()
    {
        await _nodes.DevAsync([.. _nodes.Up, "--nodes", "1"]);
        Directory.CreateSymbolicLink(_nodes.PathOf("link"), _nodes.PathOf());

        string[] lines = (await _nodes.DevAsync("logs", "1")).Split('\n');
        IEnumerable<string> start = lines.TakeWhile(line => !line.Contains("Kafka Server started"));
        Assert.InRange(start.Count(line => line.Contains(" INFO ")), 1, 6);
        Assert.Contains(lines, line => line.Contains("Transitioning from RECOVERY to RUNNING"));
        Assert.EndsWith(
            $"up pid {_nodes.PidOf(1)}\n", await _nodes.ToolAsync("dev", "status", "--data", _nodes.PathOf("link")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cluster_GetsAConfigAndABroker_AppliesTheConfigToBoth()
    {
        await _nodes.DevAsync([.. _nodes.Up, "--nodes", "1"]);
        await File.WriteAllTextAsync(_nodes.PathOf("lines"), "broker.rack=new-{id}\nmy.own.name=2\n");
        string[] up = [.. _nodes.Up, "--nodes", "1", "--config", _nodes.PathOf("lines")];

        Assert.Contains("my.own.name is not known", await _nodes.InShellAsync("\"$@\" 2>&1", up));
        string status = await _nodes.DevAsync("add", "--timeout", "300");

        Assert.Equal(status, await _nodes.DevAsync(up));
        Assert.Matches(@"new-1\t.*\n2\t.*new-2\t", await _nodes.ToolAsync("cluster", "describe"));
    }

    [Fact]
    public async Task Down_PidNowBelongsToAReaderOfTheConfig_LeavesThatProcess()
    {
        await File.WriteAllTextAsync(_nodes.PathOf("1.properties"), "");
        using Process reader = Process.Start(
            new ProcessStartInfo("bash", ["-c", "read", _nodes.PathOf("1.properties")])
            {
                RedirectStandardInput = true,
            })!;
        await File.WriteAllTextAsync(_nodes.PathOf("1.pid"), $"{reader.Id}\n");

        Assert.Equal("node 1 is down already\n", await _nodes.DevAsync("kill", "1"));
        await _nodes.DevAsync("down");

        await reader.StandardInput.WriteLineAsync();
        await reader.WaitForExitAsync();
        Assert.Equal(0, reader.ExitCode);
    }

    [Fact]
    public async Task Up_PortIsTaken_NamesTheProgramAndLeavesNoCluster()
    {
        using TcpListener listener = new(IPEndPoint.Parse(_nodes.AddressOf(2)));
        listener.Start();

        Assert.Matches(
            $@"node 2: port \d+ is in use by .+ \(pid {Environment.ProcessId}\)",
            await _nodes.InShellAsync("! \"$@\" 2>&1", [.. _nodes.Up, "--secure"]));
        Assert.Empty(Directory.GetFileSystemEntries(_nodes.PathOf()));
    }

    [Fact]
    public async Task Up_NodeRefusesItsConfig_PrintsTheReason()
    {
        await _nodes.DevAsync([.. _nodes.Up, "--nodes", "1"]);
        await _nodes.DevAsync("kill", "1");
        await File.AppendAllTextAsync(_nodes.PathOf("1.properties"), "num.partitions=many\n");

        Assert.Matches(
            @"node 1 did not start: .*num\.partitions.*1\.log\)\n$",
            await _nodes.InShellAsync("! \"$@\" 2>&1", "start", "1"));
    }

    [Fact]
    public async Task UpSecure_Alice_WritesToDemoAndToTheRegistry()
    {
        string url = $"http://127.0.0.1:{_nodes.SparePort}";
        await File.WriteAllTextAsync(_nodes.PathOf("lines"), $"\uFEFFschema.registry.optional.listeners={url}\r\n");

        string output = await _nodes.DevAsync(
            [.. _nodes.Up, "--nodes", "1", "--secure", "--config", _nodes.PathOf("lines")]);

        string file = _nodes.PathOf("security", "alice.properties");
        string password = await File.ReadAllTextAsync(_nodes.PathOf("security", "alice.password"));
        Assert.Contains($"File.ReadAllText(\"{file}\")", output, StringComparison.Ordinal);
        Assert.Contains($"Urls = \"{url}\",\n    Credentials = new(\"alice\", \"{password}\")", output);
        await using KafkaProducer producer = KafkaProducer.Create(
            ProducerOptions.FromProperties(PropertyText.Parse(await File.ReadAllTextAsync(file))));
        Assert.Equal(0, (await producer.SendAsync(new() { Topic = "demo", Value = "a"u8.ToArray() })).Offset);
        using SchemaRegistryClient registry = new(
            new SchemaRegistryOptions { Urls = url, Credentials = new("alice", password) });
        Assert.Equal(1, (await registry.RegisterAsync("demo-value", new(SchemaType.Avro, "\"string\""))).Id);
        Assert.Equal("600\n", await Shell.RunAsync("stat", ["-c", "%a", _nodes.PathOf("1.properties")]));
    }
}
