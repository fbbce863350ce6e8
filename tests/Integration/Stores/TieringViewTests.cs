using System.Text.Json.Nodes;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>Tiered storage in routes, metrics, health and the tool. Node 1 is asked, and leads only partition 0.
/// </summary>
[Trait("Category", "Slow")]
public sealed class TieringViewTests : IAsyncLifetime
{
    private const string Topic = "history";

    private readonly StoreFaults _faults = new();
    private readonly HttpClient _http = new();
    private KafkaTestCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            TieredStorage = true,
            WrapStore = (_, store, time) => new FaultyStore(store, time, new Prng(1)) { Faults = _faults },
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0",
                ["log.retention.check.interval.ms"] = "100",
            },
        });
        _http.BaseAddress = new Uri(_cluster.Nodes[0].Server!.AdminAddresses[0]);
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        await admin.Topics.CreateAsync(new NewTopic(Topic)
        {
            Assignments = [[1, 2, 3], [2, 3, 1]],
            Configs = new Dictionary<string, string>
            {
                ["remote.storage.enable"] = "true",
                ["local.retention.ms"] = "1",
            },
        });
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Sizes_LeaderIsElsewhere_AreInTheRouteTheToolAndTheWarning()
    {
        await ProduceAsync(partition: 1);
        await Wait.UntilAsync(async () => await PartitionAsync(1) is { } one && (long?)one["local_bytes"] == 0);
        long stored = StoredBytes();

        JsonNode described = JsonNode.Parse((await ToolAsync($"topics describe {Topic} --output json")).Output)![0]!;
        JsonNode listed = JsonNode.Parse((await ToolAsync("topics list --output json")).Output)!.AsArray()
            .Single(row => (string?)row!["topic"] == Topic)!;
        ToolRun off = await ToolAsync($"topics alter {Topic} --dry-run --config remote.storage.enable=false "
            + "--config remote.log.delete.on.disable=true");

        Assert.True(stored > 0);
        Assert.Equal(stored, (long)(await PartitionAsync(1))!["remote_bytes"]!);
        Assert.Equal((0, stored), ((long)described["localSize"]!, (long)described["remoteSize"]!));
        Assert.Equal((stored, 0), ((long)listed["remoteSize"]!, (long)listed["uploadLag"]!));
        Assert.Contains("This deletes up to 100 records (about ", off.Error);
    }

    [Fact]
    public async Task Health_BadDays_AreNamedUntilTheyEnd()
    {
        _faults.Outage = ObjectStoreError.Unavailable;
        await ProduceAsync(partition: 0);
        await Wait.UntilAsync(async () => (long?)(await PartitionAsync(0))?["upload_lag_bytes"] > 0);
        await ShowsAsync("remote-store-down", "a disk is full in ");
        Assert.Contains("kraftsharp_remote_store_fault{fault=\"down\"} 1", await GetAsync("/metrics"));
        _faults.Outage = ObjectStoreError.Full;
        await ShowsAsync("remote-store-full");
        _faults.Outage = ObjectStoreError.Denied;
        await ShowsAsync("remote-store-denied", "Cannot write ");

        _faults.Heal();
        await Wait.UntilAsync(
            async () => !(await GetAsync("/v1/health")).Contains("remote-", StringComparison.Ordinal));
        await Wait.UntilAsync(async () => (long?)(await PartitionAsync(0))?["local_bytes"] == 0);
        string metrics = await GetAsync("/metrics");
        Assert.Contains($"_remotelogsizebytes{{topic=\"{Topic}\"}} {StoredBytes()}\n", metrics);
        Assert.Contains($"_remotecopybytes_total {StoredBytes()}\n", metrics);
        Assert.Matches("_remotecopyerrors_total [1-9]", metrics);

        string lost = _cluster.RemoteStore.Entries.First(IsLog).Key;
        byte[]? bytes = _cluster.RemoteStore[lost];
        _cluster.RemoteStore[lost] = null;
        Assert.Equal(1, (await ToolAsync($"consume {Topic} --from-beginning --until-end --timeout-ms 5000")).Code);
        await ShowsAsync("remote-object-unreadable", lost);

        _cluster.RemoteStore[lost] = bytes;
        Assert.Equal(0, (await ToolAsync($"consume {Topic} --from-beginning --until-end")).Code);
        await Wait.UntilAsync(
            async () => !(await GetAsync("/v1/health")).Contains("remote-", StringComparison.Ordinal));
    }

    private static bool IsLog(ObjectEntry entry) => entry.Key.EndsWith(".log", StringComparison.Ordinal);

    private long StoredBytes() => _cluster.RemoteStore.Entries.Where(IsLog).Sum(entry => entry.Size);

    private async Task ShowsAsync(params string[] texts)
    {
        string health = "";
        await Wait.UntilAsync(
            async () => (health = await GetAsync("/v1/health")) is var _ && texts.All(health.Contains), () => health);
    }

    private async Task ProduceAsync(int partition) => Assert.Equal(
        0, (await ToolAsync($"produce {Topic} -p {partition}", string.Concat(Enumerable.Repeat("a\n", 100)))).Code);

    private async Task<JsonNode?> PartitionAsync(int partition) =>
        JsonNode.Parse(await GetAsync($"/v1/topics/{Topic}/tiering"))!["partitions"]![partition];

    private Task<string> GetAsync(string path) => _http.GetStringAsync(new Uri(path, UriKind.Relative));

    private Task<ToolRun> ToolAsync(string line, string input = "") =>
        ToolCluster.RunLineAsync(line, _cluster.Nodes[0].Address, input);
}
