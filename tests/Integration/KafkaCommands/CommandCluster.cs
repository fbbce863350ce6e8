using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.KafkaCommands;

/// <summary>Three nodes in this process, configured like the cluster of the recordings.</summary>
public sealed class CommandCluster : IAsyncLifetime
{
    private KafkaAdmin _admin = null!;

    public IReadOnlyList<TestServer> Nodes { get; private set; } = [];

    public string Bootstrap => $"127.0.0.1:{Nodes[0].ClientPort}";

    internal (string Key, string Value)[] Overrides { get; init; } = [];

    /// <summary>Runs a command line, in which quotes group words.</summary>
    public static async Task<ToolRun> RunAsync(string line, string input = "", CancellationToken stopping = default)
    {
        string[] words = [.. Regex.Matches(line, """(?:'([^']*)'|"([^"]*)"|[^ '"])+""")
            .Select(word => Regex.Replace(word.Value, "'([^']*)'|\"([^\"]*)\"", "$1$2"))];
        using MemoryStream output = new();
        await using StreamWriter writer = new(output) { AutoFlush = true, NewLine = "\n" };
        await using StringWriter error = new() { NewLine = "\n" };
        ToolConfiguration io = new()
        {
            InputStream = new MemoryStream(Encoding.UTF8.GetBytes(input)),
            OutputStream = output,
            Output = writer,
            Error = TextWriter.Synchronized(error),
        };
        (string name, string[] arguments) = KafkaTools.Resolve("kraftsharp", words)!.Value;
        int code = await KafkaTools.Create(name).ExecuteAsync(name, arguments, io, stopping);
        return new ToolRun(code, Encoding.UTF8.GetString(output.ToArray()), error.ToString());
    }

    public async ValueTask InitializeAsync()
    {
        int[] ports = [.. Enumerable.Range(0, 100).Select(_ => TestServer.FreePort()).Distinct().Take(6)];
        int[] ids = [1, 2, 3];
        Nodes = await Task.WhenAll(ids.Select(id => TestServer.StartAsync(
        [
            ("node.id", $"{id}"), ("broker.rack", $"rack-{id}"),
            ("controller.quorum.voters", string.Join(',', ids.Select(one => $"{one}@127.0.0.1:{ports[one + 2]}"))),
            ("listeners", $"PLAINTEXT://127.0.0.1:{ports[id - 1]},CONTROLLER://127.0.0.1:{ports[id + 2]}"),
            ("default.replication.factor", "3"), ("min.insync.replicas", "2"), ("offsets.topic.num.partitions", "1"),
            ("transaction.state.log.num.partitions", "1"), ("share.coordinator.state.topic.num.partitions", "1"),
            ("group.initial.rebalance.delay.ms", "0"), ("group.share.heartbeat.interval.ms", "200"),
            ("group.share.min.heartbeat.interval.ms", "200"), ("broker.session.timeout.ms", "120000"),
            ("controlled.shutdown.enable", "false"), .. Overrides,
        ])));
        _admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = Bootstrap });
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
    }

    /// <summary>Waits until every node has applied the committed metadata.</summary>
    public async Task SettleAsync()
    {
        long committed = (await _admin.Quorum.DescribeAsync()).HighWatermark;
        await Wait.UntilAsync(() => Nodes.All(node => node.MetadataOffset >= committed));
        await Task.WhenAll(Nodes.Select(node => node.ImageApplied));
    }
}
