using System.Net;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The command, the routes and the automatic mode on brokers 2 to 4. Node 1 is a dedicated controller that
/// knows none of their listeners.</summary>
[Trait("Category", "Slow")]
public sealed class BalanceTests : IAsyncLifetime
{
    private const int Partitions = 12;
    private const string ReportCarrier = "request=\"AssignReplicasToDirs\"";

    private static readonly (string, string) Endpoint = ("kraftsharp.admin.listeners", "http://127.0.0.1:0");

    private readonly List<TestServer> _nodes = [];
    private readonly HttpClient _http = new();
    private readonly string _file = Path.GetTempFileName();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("kraftsharp-balance-");
    private KafkaAdmin _admin = null!;

    private string Bootstrap => $"127.0.0.1:{_nodes[1].ClientPort}";

    public async ValueTask InitializeAsync()
    {
        int port = TestServer.FreePort();
        (string, string) voters = ("controller.quorum.voters", $"1@127.0.0.1:{port}");
        _nodes.Add(await TestServer.StartAsync(
            ("process.roles", "controller"), ("listeners", $"CONTROLLER://127.0.0.1:{port}"), voters, Endpoint));
        _nodes.AddRange(await Task.WhenAll(Enumerable.Range(2, 3).Select(id => TestServer.StartBrokerAsync(
            id, _nodes[0], voters, Endpoint, ("listeners", $"INSIDE://127.0.0.1:{TestServer.FreePort()}"),
            ("inter.broker.listener.name", "INSIDE"), ("replica.fetch.wait.max.ms", "50"),
            ("log.dirs", _data.CreateSubdirectory($"{id}").FullName),
            ("listener.security.protocol.map", "INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT")))));
        _http.BaseAddress = _nodes[1].AdminAddress;
        _admin = KafkaAdmin.Create(new() { BootstrapServers = Bootstrap });

        // The disk of a developer can be fuller than the default allows.
        await _admin.Configs.AlterAsync(
            ConfigResource.AllBrokers, [ConfigChange.Set(BalanceConfigs.DiskMaxPercent, "100")]);
        await FillAsync(_admin, KafkaProducer.Create(new() { BootstrapServers = Bootstrap }), [2, 3]);
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        foreach (TestServer node in Enumerable.Reverse(_nodes))
        {
            await node.DisposeAsync();
        }

        _data.Delete(recursive: true);
        _http.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task Command_PlanExecuteAndDrain_EvensOutAndRestoresTheThrottles()
    {
        await _admin.Configs.AlterAsync(
            ConfigResource.Broker(2), [ConfigChange.Set(ReassignmentThrottle.LeaderRate, "777")]);
        ToolRun plan = await ToolAsync("balance --output json");
        await File.WriteAllTextAsync(_file, plan.Output);

        Assert.Equal(0, (await ToolAsync($"partitions reassign --plan {_file}")).Code);
        Assert.Equal(8, plan.Json.GetProperty("brokers")[2].GetProperty("replicasAfter").GetInt32());
        Assert.Equal("12 12 0", await CountsAsync(_admin, 2));

        await File.WriteAllTextAsync(_file, "client.id=ops");
        AssertEnds(
            0, "elected the preferred leaders",
            await ToolAsync($"balance --execute --throttle 10MB/s --command-config {_file}"));
        Assert.Equal("8 8 8", await CountsAsync(_admin, 2));
        Assert.Contains("began to reassign", (await ToolAsync("events --kind balance --client ops")).Output);
        Assert.DoesNotContain("began to reassign", (await ToolAsync("events --kind change")).Output);
        Assert.Equal(0, (await ToolAsync("balance --output json")).Json.GetProperty("partitions").GetArrayLength());
        Assert.Equal($"{ReassignmentThrottle.LeaderRate}=777", Assert.Single(await ConfigsAsync()));

        AssertEnds(1, "replication factor of 2", await ToolAsync("balance --drain 3,4 --execute"));
        AssertEnds(1, "no broker 9", await ToolAsync("balance --drain 9"));
        AssertEnds(2, "--throttle", await ToolAsync("balance --throttle 0"));
        AssertEnds(0, "broker 4 is cordoned", await ToolAsync("balance --drain 4 --execute"));
        AssertEnds(0, "no partition needs to move", await ToolAsync("balance"));
        Assert.Equal("12 12 0", await CountsAsync(_admin, 2));
        Assert.Matches(@"\n3\t.*\tactive\t.*\n4\t.*\tcordoned\t", (await ToolAsync("cluster describe")).Output);

        await _nodes[3].DisposeAsync();
        _nodes.RemoveAt(3);
        Assert.Equal(0, (await ToolAsync("cluster unregister 4")).Code);
        await Wait.UntilAsync(async () => (await _http.GetStringAsync("/v1/metadata/records?type=ConfigRecord"))
            .Contains($"\"name\":\"{BalanceConfigs.Cordon}\",\"value\":null"));
    }

    [Fact]
    public async Task Reassign_WithAThrottle_SetsItForTheMovesAndRestoresTheEarlierOne()
    {
        await _admin.Configs.AlterAsync(
            ConfigResource.Broker(2), [ConfigChange.Set(ReassignmentThrottle.LeaderRate, "777")]);
        await Wait.UntilAsync(async () => (await ConfigsAsync()).Length > 0);
        AssertEnds(2, "--no-wait", await ToolAsync("partitions reassign t --throttle 10MB --no-wait"));

        ToolRun run = await ToolAsync("partitions reassign t:0 -r 3 --throttle 10MB --execute");

        AssertEnds(0, "reassigned 1", run);
        Assert.Matches($"is killed.* alter broker 2 .*--set '{ReassignmentThrottle.LeaderRate}=777'", run.Error);
        Assert.DoesNotContain("warning: a throttle stays", run.Error);
        string history = await _http.GetStringAsync("/v1/metadata/records?type=ConfigRecord");
        Assert.Contains($"\"name\":\"{ReassignmentThrottle.FollowerRate}\",\"value\":\"10000000\"", history);
        Assert.Contains($"\"name\":\"{ReassignmentThrottle.FollowerReplicas}\",\"value\":\"0:4\"", history);
        await Wait.UntilAsync(async () =>
            (await ConfigsAsync()).SequenceEqual([$"{ReassignmentThrottle.LeaderRate}=777"]));
    }

    [Fact]
    public async Task CommandAndRoute_BesideAnOperatorsReassignment_ChangeNothing()
    {
        await _nodes[3].DisposeAsync();
        _nodes.RemoveAt(3);
        await _admin.Partitions.ReassignAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [new("t", 0)] = [2, 4] });

        AssertEnds(1, "reassignment of t-0 is in progress", await ToolAsync("balance --execute"));
        AssertEnds(1, "t-0 is moving", await ToolAsync("partitions reassign t:1 -r 1 --throttle 1MB --execute"));
        Assert.Equal(HttpStatusCode.Conflict, await PostAsync("{}"));

        Assert.Single(await _admin.Partitions.ListReassignmentsAsync());
        Assert.Empty(await ConfigsAsync());
    }

    [Fact]
    public async Task KeyAndRoutes_DedicatedController_BalanceRetireAndAdd()
    {
        AssertEnds(1, "for one broker", await ToolAsync($"configs alter broker 2 --set {BalanceConfigs.Enable}=true"));
        AssertEnds(1, "1000", await ToolAsync($"configs alter broker default --set {BalanceConfigs.IntervalMs}=999"));
        Assert.DoesNotContain(ReportCarrier, await ControllerMetricsAsync());
        await EnableAsync(_admin);
        await UntilAsync("8 8 8");
        Assert.Contains(ReportCarrier, await ControllerMetricsAsync());

        Assert.Equal(HttpStatusCode.OK, await PostAsync("""{"drain":[4]}"""));
        await UntilAsync("12 12 0");
        Assert.Equal(HttpStatusCode.OK, await PostAsync("""{"add":[4]}"""));
        await UntilAsync("8 8 8");

        Assert.Contains("was asked to decommission broker 4", await _http.GetStringAsync("/v1/activity/events"));
        Assert.Contains("broker 4 is cordoned", await _http.GetStringAsync("/v1/balance"));
        Assert.Contains("kraftsharp_balance_plans_total{cause=\"drain\"} 1", await ControllerMetricsAsync());

        Assert.Equal(HttpStatusCode.OK, await PostAsync("{}", "/v1/brokers/4:drain"));
        await Wait.UntilAsync(async () =>
            (await _http.GetStringAsync("/v1/balance/plan")).Contains("\"is_cordoned\":true"));
    }

    /// <summary>Creates the topic t with equal partitions, all on the same brokers.</summary>
    internal static async Task FillAsync(KafkaAdmin admin, KafkaProducer producer, int[] brokers)
    {
        await admin.Topics.CreateAsync(new NewTopic("t")
        {
            Assignments = [.. Enumerable.Repeat(brokers, Partitions)],
        });
        await using (producer)
        {
            await Task.WhenAll(Enumerable.Range(0, Partitions).Select(async index => await producer.SendAsync(
                new ProducerRecord { Topic = "t", Partition = index, Value = new byte[9999] })));
        }
    }

    internal static Task EnableAsync(KafkaAdmin admin) => admin.Configs.AlterAsync(
        ConfigResource.AllBrokers,
        [ConfigChange.Set(BalanceConfigs.Enable, "true"), ConfigChange.Set(BalanceConfigs.IntervalMs, "1000")]);

    /// <summary>Counts the replicas of three brokers.</summary>
    internal static async Task<string> CountsAsync(KafkaAdmin admin, int first)
    {
        var partitions = (await admin.Topics.DescribeAsync("t")).Partitions;
        return string.Join(
            ' ', Enumerable.Range(first, 3).Select(id => partitions.Count(one => one.Replicas.Contains(id))));
    }

    private static void AssertEnds(int code, string words, ToolRun run) =>
        Assert.True(run.Code == code && run.Error.Contains(words), $"{run.Code}: {run.Error}");

    private Task<ToolRun> ToolAsync(string line) => ToolCluster.RunLineAsync(line, Bootstrap);

    private async Task<HttpStatusCode> PostAsync(string body, string path = "/v1/balance")
    {
        using StringContent content = new(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _http.PostAsync(path, content);
        return response.StatusCode;
    }

    private Task<string> ControllerMetricsAsync() => _http.GetStringAsync(new Uri(_nodes[0].AdminAddress, "/metrics"));

    private Task UntilAsync(string counts) => Wait.UntilAsync(async () =>
        await CountsAsync(_admin, 2) == counts
        && (await _http.GetStringAsync("/v1/balance")).Contains("\"run\":null"));

    /// <summary>Returns the throttles and the keys of the balancer that are set.</summary>
    private async Task<string[]> ConfigsAsync()
    {
        ConfigResource[] resources = [ConfigResource.Topic("t"), ConfigResource.Broker(2), ConfigResource.Broker(3)];
        return [.. from configs in (await _admin.Configs.DescribeAsync(resources, new ConfigDetail())).Values
                   from entry in configs.Value
                   where !entry.IsDefault && (entry.Name.Contains("throttled") || BalanceConfigs.IsRunKey(entry.Name))
                   select $"{entry.Name}={entry.Value}"];
    }
}
