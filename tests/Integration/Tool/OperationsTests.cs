using System.Text;
using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.KafkaCommands;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The operations that the tool, the kafka-* commands and the routes have in common.</summary>
[Trait("Category", "Slow")]
public sealed class OperationsTests : IAsyncLifetime
{
    private const string Cordoned = "includes broker 3, but all its log directories are cordoned.";

    private static readonly (string, string)[] Options =
    [
        ("offsets.topic.replication.factor", "1"), ("offsets.topic.num.partitions", "1"),
        ("kraftsharp.admin.listeners", "http://127.0.0.1:0"),
    ];

    private readonly List<TestServer> _nodes = [];
    private readonly HttpClient _http = new();
    private readonly string _file = Path.GetTempFileName();
    private KafkaAdmin _admin = null!;

    private string Bootstrap => $"127.0.0.1:{_nodes[0].ClientPort}";

    public async ValueTask InitializeAsync()
    {
        _nodes.Add(await TestServer.StartAsync(Options));
        _http.BaseAddress = _nodes[0].AdminAddress;
        _admin = KafkaAdmin.Create(new() { BootstrapServers = Bootstrap });
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        foreach (TestServer node in Enumerable.Reverse(_nodes))
        {
            await node.DisposeAsync();
        }

        _http.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task Reassign_FourthBrokerJoins_PlansEqualCounts()
    {
        await GrowAsync(3);
        await KafkaAsync("kafka-topics --create --topic t --partitions 60 --replication-factor 3");
        await GrowAsync(4);

        foreach (int[][] plan in await PlansAsync())
        {
            Assert.Equal([45, 45, 45, 45], plan.SelectMany(ids => ids).CountBy(id => id).Select(one => one.Value));
        }
    }

    [Fact]
    public async Task Reassign_WithoutTopics_PlansInternalOnesOnlyOnRequest()
    {
        const string Plan = "partitions reassign --output json";
        await ToolAsync("topics create t -p 1 -r 1");
        await ResetAsync("""{"to":"earliest","topics":["t"]}""");

        Assert.DoesNotContain("__consumer_offsets", (await ToolAsync(Plan)).Output);
        Assert.Contains("__consumer_offsets", (await ToolAsync($"{Plan} --internal")).Output);
    }

    [Fact]
    public async Task Plans_OneBrokerCordoned_AvoidItAndTheDrainCompletes()
    {
        await GrowAsync(4);
        await KafkaAsync("kafka-topics --create --topic t --replica-assignment 2:1,1:2,2:3");
        await ToolAsync("produce t -p 0", "a\nb\n");
        await KafkaAsync("kafka-configs --alter --broker 3 --add-config cordoned.log.dirs=*");
        const string Move = """{"moves":[{"topic":"t","partition":0,"replicas":[1,3]}]}""";
        // The controller learns of the cordon from a heartbeat.
        await Wait.UntilAsync(async () =>
            (await SendAsync(HttpMethod.Post, "/v1/reassignments?dry_run=true", Move)).Contains(Cordoned));

        Assert.All(await PlansAsync(), plan => Assert.DoesNotContain(3, plan.SelectMany(ids => ids)));
        Assert.Contains(Cordoned, await SendAsync(HttpMethod.Post, "/v1/reassignments", Move));
        await SendAsync(HttpMethod.Post, "/v1/brokers/2:drain");

        await Wait.UntilAsync(async () => (await _admin.Topics.DescribeAsync("t")).Partitions.All(
            partition => partition.Replicas.Order().SequenceEqual([1, 4])));
        Assert.Equal("a\nb\n", (await ToolAsync("consume t --from-beginning -e")).Output);
    }

    [Fact]
    public async Task Reassign_MoveInProgress_KeepsTheFactorAndIsThrottled()
    {
        await GrowAsync(3);
        await KafkaAsync("kafka-topics --create --topic t --replica-assignment 1:2");
        await StopLastAsync();
        await SendAsync(
            HttpMethod.Post, "/v1/reassignments", """{"moves":[{"topic":"t","partition":0,"replicas":[1,3]}]}""");
        await KafkaAsync(
            "kafka-configs --alter --broker 1 --add-config replica.alter.log.dirs.io.max.bytes.per.second=9");

        Assert.All(await PlansAsync(), plan => Assert.Equal([1, 2], plan[0]));
        Assert.Contains(
            "\"leader_replicas\":\"0:1,0:2\",\"follower_replicas\":\"0:3\"",
            await SendAsync(HttpMethod.Put, "/v1/reassignments/throttle", """{"bytes_per_second":5}"""));
        await SendAsync(HttpMethod.Delete, "/v1/reassignments/throttle");

        Assert.DoesNotContain("=", (await KafkaAsync("kafka-configs --describe --broker 1")).Output);
        Assert.DoesNotContain("throttled", (await KafkaAsync("kafka-configs --describe --topic t")).Output);
    }

    [Fact]
    public async Task Reset_OnePartitionWithoutLeader_NamesItAndChangesNothing()
    {
        // The coordinator must be on the node that stays.
        await ToolAsync("topics create first -p 1 -r 1");
        await ResetAsync("""{"to":"earliest","topics":["first"]}""");
        await GrowAsync(2);
        await KafkaAsync("kafka-topics --create --topic t --replica-assignment 1,2");
        await ResetAsync("""{"to":"earliest","topics":["t"]}""");
        await ToolAsync("produce t -p 0", "a\nb\n");
        await StopLastAsync();

        Assert.Contains("for t-1", await ResetAsync("""{"to":"latest"}""", 503));
        ToolRun tool = await ToolCluster.RunAsync(
            ["groups", "reset-offsets", "g", "--to-latest", "--execute"], Bootstrap, "", terminalWidth: null);
        Assert.Contains("no leader for t-1", tool.Error);
        ToolRun kafka = await KafkaAsync(
            "kafka-consumer-groups --reset-offsets --group g --all-topics --to-latest --execute");
        Assert.Contains("\"t-1\" have no leader", kafka.Output);
        Assert.Equal(0, await CommittedAsync());
        Assert.Contains((await ToolAsync("groups describe g")).Rows, row => row is ["t", "0", "0", "2", "2", _]);
    }

    [Fact]
    public async Task Reset_ExtremeValues_EndInsideTheLog()
    {
        await ToolAsync("topics create t -p 2 -r 1");
        await ToolAsync("produce t -p 0", "a\nb\nc\n");
        await ResetAsync("""{"to":"offset","value":1,"topics":["t"],"partitions":[0]}""");

        Assert.Contains("offset for t-1", await ResetAsync("""{"to":"shift","value":1,"topics":["t"]}""", 400));
        Assert.Equal("[]", await ResetAsync("""{"to":"latest","partitions":[1]}"""));
        Assert.Equal(1, await CommittedAsync());
        await ResetAsync("""{"to":"shift","value":9223372036854775807}""");
        Assert.Equal(3, await CommittedAsync());
        await ResetAsync("""{"to":"timestamp","value":-1}""");
        Assert.Equal(0, await CommittedAsync());
        await KafkaAsync(
            "kafka-consumer-groups --reset-offsets --group g --all-topics --by-duration -P9999999D --execute");
        Assert.Equal(3, await CommittedAsync());
    }

    private async Task GrowAsync(int count)
    {
        while (_nodes.Count < count)
        {
            _nodes.Add(await TestServer.StartBrokerAsync(_nodes.Count + 1, _nodes[0], Options));
        }

        await Wait.UntilAsync(async () => (await _admin.Cluster.DescribeAsync()).Brokers.Count == count);
    }

    private async Task StopLastAsync()
    {
        await _nodes[^1].DisposeAsync();
        _nodes.RemoveAt(_nodes.Count - 1);
        await GrowAsync(_nodes.Count);
    }

    /// <summary>Returns the plans of both tools for the topic t.</summary>
    private async Task<int[][][]> PlansAsync()
    {
        await File.WriteAllTextAsync(_file, """{"topics":[{"topic":"t"}]}""");
        ToolRun own = await ToolAsync("partitions reassign t --output json");
        ToolRun kafka = await KafkaAsync(
            $"kafka-reassign-partitions --generate --broker-list 1,2,3,4 --topics-to-move-json-file '{_file}'");
        return [Read(own.Output), Read(kafka.Output.TrimEnd().Split('\n')[^1])];

        static int[][] Read(string json) => [.. JsonElement.Parse(json).GetProperty("partitions").EnumerateArray()
            .Select(one => one.GetProperty("replicas").EnumerateArray().Select(id => id.GetInt32()).ToArray())];
    }

    private async Task<long> CommittedAsync() =>
        (await _admin.Groups.ListOffsetsAsync("g"))[new TopicPartition("t", 0)].Offset;

    private Task<string> ResetAsync(string body, int status = 200) =>
        SendAsync(HttpMethod.Post, "/v1/groups/g/offsets:reset", body, status);

    private async Task<string> SendAsync(HttpMethod method, string path, string? body = null, int status = 200)
    {
        using HttpRequestMessage request = new(method, path);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True((int)response.StatusCode == status, $"{(int)response.StatusCode}, not {status}: {text}");
        return text;
    }

    private Task<ToolRun> ToolAsync(string line, string input = "") =>
        SucceedAsync(ToolCluster.RunAsync(line.Split(' '), Bootstrap, input, terminalWidth: null));

    private Task<ToolRun> KafkaAsync(string line) =>
        SucceedAsync(CommandCluster.RunAsync($"{line} --bootstrap-server {Bootstrap}"));

    /// <summary>Waits for a command, and until every node has applied what it changed.</summary>
    private async Task<ToolRun> SucceedAsync(Task<ToolRun> command)
    {
        ToolRun run = await command;
        Assert.True(run.Code == 0, run.Output + run.Error);
        long offset = _nodes.Max(node => node.MetadataOffset);
        await Wait.UntilAsync(() => _nodes.TrueForAll(node => node.MetadataOffset >= offset));
        return run;
    }
}
