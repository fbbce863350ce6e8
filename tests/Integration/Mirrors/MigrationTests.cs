using System.Net;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>A mirror into three nodes, from its creation to its deletion.</summary>
[Trait("Category", "Slow")]
public sealed class MigrationTests : IAsyncLifetime
{
    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly HttpClient _http = new();
    private KafkaTestCluster _source = null!;
    private KafkaTestCluster _ours = null!;
    private KafkaAdmin _there = null!;
    private KafkaAdmin _here = null!;
    private MirrorTool _tool = null!;

    public async ValueTask InitializeAsync()
    {
        _source = await StartAsync(1, "log.retention.ms", "-1");
        _ours = await StartAsync(3, "kraftsharp.admin.listeners", "http://127.0.0.1:0");
        (_there, _here, _tool) = (_source.CreateAdmin(), _ours.CreateAdmin(), new MirrorTool(_ours));
        Dictionary<string, string> configs = new() { ["segment.ms"] = "999999", ["min.insync.replicas"] = "1" };
        await _source.CreateTopicAsync("orders", configs: configs);
        await ProduceAsync(10);
    }

    public async ValueTask DisposeAsync()
    {
        await _there.DisposeAsync();
        await _here.DisposeAsync();
        await _ours.DisposeAsync();
        await _source.DisposeAsync();
        _tool.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task Promote_AfterChangesAndTheLossOfANode_BringsAllThatBelongsToTheRecords()
    {
        await _source.CreateTopicAsync("taken");
        await _ours.CreateTopicAsync("taken");
        await RegisterAsync(_source, "first", HttpStatusCode.OK, "\"id\":1");
        await Task.WhenAll(CommitAsync(_there, "stays", 8), CommitAsync(_there, "moves", 8));
        await CommitAsync(_there, "ahead", 12);

        Assert.Contains("already has a topic taken", (await CreateAsync()).Error);
        await _tool.RefusesAsync($"create old --source {_source.BootstrapServers}", "exists already");
        await _tool.RefusesAsync("delete old", "not writable");
        await _tool.RefusesAsync("promote old --topics order", "whole name");
        await _tool.ShowsAsync("old", "taken", "stopped");
        Assert.Contains(
            "kraftsharp_mirror_errors{mirror=\"old\"} 1",
            await _http.GetStringAsync($"{_ours.Nodes[0].Server!.AdminAddresses[0]}/metrics"));
        await Task.WhenAll(HasOffsetAsync("stays", 8), HasOffsetAsync("moves", 8), HasOffsetAsync("ahead", 10));
        Assert.Equal(
            ["cleanup.policy=delete", "message.timestamp.type=CreateTime", "retention.bytes=-1", "retention.ms=-1",
                "segment.ms=999999"],
            await ConfigsAsync());
        string described = (await ToolCluster.RunLineAsync(
            "topics describe orders taken --timeout-ms 1m", _ours.BootstrapServers)).Output;
        Assert.Matches(
            "^topic orders.*copy yes, mirror old$", described.Split('\n').Single(s => s.Contains("read-only")));
        await RegisterAsync(_ours, "second", HttpStatusCode.UnprocessableEntity, "mirror 'old'");

        // The first node runs the rounds. The next one must know that this group has moved.
        await CommitAsync(_here, "moves", 8);
        await _ours.Nodes[0].StopAsync();
        await ProduceAsync(5);
        await Task.WhenAll(CommitAsync(_there, "stays", 2), CommitAsync(_there, "moves", 9));
        await _there.Configs.AlterAsync(
            ConfigResource.Topic("orders"),
            [ConfigChange.Delete("segment.ms"), ConfigChange.Set("retention.ms", "9999999")]);
        await _there.Topics.CreatePartitionsAsync("orders", 2);
        await Task.WhenAll(HasOffsetAsync("stays", 2), HasOffsetAsync("ahead", 12));
        await Wait.UntilAsync(async () => await ConfigsAsync() is [.., "retention.ms=9999999"]);
        await _ours.Nodes[0].StartAsync();

        await _source.CreateTopicAsync("late");
        await CommitAsync(_there, "stays", 14);
        await _tool.RefusesAsync("promote old --timeout-ms 60000", "lost: topic taken", "--accept-loss");
        ToolRun compared = await _tool.RunAsync("verify old --timeout-ms 60000");
        Assert.Equal(1, compared.Code);
        Assert.StartsWith("taken\t", compared.Output);
        Assert.Contains("equals its source", (await _tool.DoAsync("verify old --topics orders")).Error);
        await _tool.RefusesAsync("verify old --topics orders,oders --timeout-ms 60000", "matches no topic");
        await _tool.RefusesAsync("promote old --verify --timeout-ms 60000", "missing: topic taken", "no topic was");
        await _tool.RefusesAsync("status old --watch --timeout-ms 60000", "incomplete");
        ToolRun promoted = await _tool.DoAsync("promote old --accept-loss");

        Assert.Contains("made 3 topics writable: _schemas, late, orders", promoted.Output);
        Assert.Contains("not copied: moves", promoted.Error);
        Assert.Equal((14, 8), ((await OffsetAsync("stays")).Offset, (await OffsetAsync("moves")).Offset));
        Assert.Equal(2, (await _here.Topics.DescribeAsync("orders")).Partitions.Count);
        Assert.Equal(await _source.ReadAllAsync("orders"), await _ours.ReadAllAsync("orders"));
        await RegisterAsync(_ours, "first", HttpStatusCode.OK, "\"id\":1");
        await RegisterAsync(_ours, "second", HttpStatusCode.OK, "\"id\":2");
        await _tool.DoAsync("verify old --topics orders");
        await _tool.DoAsync("delete old");
        await Wait.UntilAsync(async () => (await _tool.RunAsync("status old")).Code == 1);
        await _ours.ProduceAsync("orders", null, "here");
    }

    [Fact]
    public async Task Promote_SourceHasDeletedAnEarlierStage_VerifiesTheRest()
    {
        await _source.CreateTopicAsync("early");
        await CreateAsync();
        await _tool.DoAsync("status old --watch");
        await _tool.DoAsync("failover old --topics early");
        await _there.Topics.DeleteAsync(["early"]);

        Assert.Contains("writable: orders", (await _tool.DoAsync("promote old --verify")).Output);
    }

    [Fact]
    public async Task Failover_WithAnOpenTransactionAndNoSource_AbortsItAndSaysSo()
    {
        string admin = _ours.Nodes[1].Server!.AdminAddresses[0];
        await using OpenTransaction open = await OpenTransaction.BeginAsync(_source.BootstrapServers, "tx", "orders");
        using HttpResponseMessage created = await _http.PostAsJsonAsync(
            $"{admin}/v1/mirrors?timeout_ms=60000", new { name = "old", source = _source.BootstrapServers });
        Assert.Equal(HttpStatusCode.OK, created.StatusCode);
        Assert.Contains("caught up", (await _tool.DoAsync("status old --watch")).Output);
        Assert.Contains("\"state\":\"mirroring\",\"lag\":0", await _http.GetStringAsync($"{admin}/v1/mirrors/old"));
        string metrics = string.Concat(await Task.WhenAll(
            _ours.Nodes.Select(node => _http.GetStringAsync($"{node.Server!.AdminAddresses[0]}/metrics"))));
        Assert.Contains("kraftsharp_mirror_state{mirror=\"old\",topic=\"orders\",state=\"mirroring\"} 1", metrics);
        Assert.Contains("kraftsharp_mirror_lag{mirror=\"old\",topic=\"orders\"} 0", metrics);
        await _tool.RefusesAsync("promote old --timeout-ms 1500", "No topic was promoted");
        KafkaException closed = await Assert.ThrowsAsync<KafkaException>(() => _ours.ProduceAsync("orders", null, "x"));
        Assert.Equal(ErrorCode.PolicyViolation, closed.Code);

        _source.Nodes[0].Pause();
        ToolRun failover = await _tool.DoAsync("failover old");
        _source.Nodes[0].Resume();

        Assert.Contains("in orders-0, open since offset 10", failover.Output);
        await _tool.ShowsAsync("old", "orders", "writable");
        ConsumerOptions committed = new() { IsolationLevel = IsolationLevel.ReadCommitted };
        Assert.Equal(10, (await _ours.ReadAllAsync("orders", committed)).Count);
        using HttpResponseMessage deleted = await _http.DeleteAsync($"{admin}/v1/mirrors/old");
        Assert.Equal(HttpStatusCode.OK, deleted.StatusCode);
    }

    private static Task<KafkaTestCluster> StartAsync(int nodes, string key, string value) =>
        KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = nodes,
            SchemaRegistry = true,
            Properties = new Dictionary<string, string> { [key] = value },
        });

    private static async Task CommitAsync(KafkaAdmin admin, string group, long offset) =>
        (await admin.Groups.AlterOffsetsAsync(
            group, new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders] = new(offset, "text", 7) }))
        .ThrowIfAnyFailed();

    private Task<ToolRun> CreateAsync() => _tool.DoAsync($"create old --source {_source.BootstrapServers}");

    private Task<RecordMetadata[]> ProduceAsync(int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => _source.ProduceAsync("orders", null, $"{i}")));

    private async Task<OffsetAndMetadata> OffsetAsync(string group) =>
        (await _here.Groups.ListOffsetsAsync(group)).GetValueOrDefault(Orders);

    private Task HasOffsetAsync(string group, long offset) =>
        Wait.UntilAsync(async () => await OffsetAsync(group) == new OffsetAndMetadata(offset, "text", -1));

    private async Task<string[]> ConfigsAsync() =>
    [
        .. (await _here.Configs.DescribeAsync(ConfigResource.Topic("orders")))
            .Where(one => one.Source == 1).Select(one => $"{one.Name}={one.Value}"),
    ];

    private async Task RegisterAsync(KafkaTestCluster cluster, string name, HttpStatusCode status, string text)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync(
            $"{cluster.Nodes[^1].RegistryUrls[0]}/subjects/{name}/versions",
            new { schema = $$"""{"type":"fixed","name":"{{name}}","size":1}""" });
        Assert.Contains(text, await response.Content.ReadAsStringAsync());
        Assert.Equal(status, response.StatusCode);
    }
}
