using System.Text;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>A change that names the state which its caller has seen is rejected once that state has changed.</summary>
[Trait("Category", "Slow")]
public sealed class SeenStateTests : IAsyncLifetime
{
    private readonly HttpClient _http = new();
    private KafkaTestCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        });
        _http.BaseAddress = new(_cluster.Nodes[0].Server!.AdminAddresses[0]);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Changes_AfterTheirStateHasChanged_AreRejectedAndSucceedWithTheNewState()
    {
        await _cluster.CreateTopicAsync("orders");
        await _cluster.ProduceAsync("orders", null, "v");
        const string Reset = """POST /v1/groups/g/offsets:reset? {"to":"earliest","topics":["orders"]}""";
        await CheckAsync(Reset, () => SendAsync(Reset.Replace("earliest", "latest"), 200), 200);
        await SendAsync(
            """POST /v1/reassignments? {"moves":[{"topic":"orders","partition":0,"replicas":[1],"current":[2]}]}""",
            409);
        await CheckAsync("POST /v1/brokers/1:fence?force=true", () => CreateAsync("on-1", 1), status: null);
        await CreateAsync("on-3", 3);
        await CheckAsync("POST /v1/balance? {}", () => StopAsync(_cluster.Nodes[2]), status: null);
        await CheckAsync("DELETE /v1/brokers/3?", RestartAsync, 204);

        async Task RestartAsync()
        {
            await _cluster.Nodes[2].StartAsync();
            await StopAsync(_cluster.Nodes[2]);
        }
    }

    [Fact]
    public async Task Group_CommitsAfterThePreview_StopsOnlyTheChangesOfThoseOffsets()
    {
        await _cluster.CreateTopicAsync("orders");
        await _cluster.CreateTopicAsync("busy");
        await _cluster.ProduceAsync("busy", null, "v");
        const string Reset = """POST /v1/groups/g/offsets:reset? {"to":"earliest","topics":["orders"]}""";
        string commit = Reset.Replace("orders", "busy");
        await SendAsync(commit, 200);
        string? seen = await SendAsync(Reset.Replace("?", "?dry_run=true"), 200);

        await CheckAsync("DELETE /v1/groups/g?", CommitAndResetAsync, 204);

        async Task CommitAndResetAsync()
        {
            await SendAsync(commit.Replace("earliest", "latest"), 200);
            await SendAsync(Reset, 200, seen);
        }
    }

    [Fact]
    public async Task Failover_TheLagOfItsPreviewHasGone_IsAccepted()
    {
        const string Failover = "POST /v1/mirrors/m:failover? {}";
        string preview = Failover.Replace("?", "?dry_run=true");
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await source.CreateTopicAsync("copied");
        await SendAsync($$"""POST /v1/mirrors? {"name":"m","source":"{{source.BootstrapServers}}"}""", 200);
        string? whole = await SendAsync(preview, 200);

        // A new record stays lag while the copy has too few replicas.
        await StopAsync(_cluster.Nodes[2]);
        await Wait.UntilAsync(async () =>
            (await RunAsync("configs alter topic copied --set min.insync.replicas=3 --yes")).Code == 0);
        await Wait.UntilAsync(async () =>
        {
            await source.ProduceAsync("copied", null, "v");
            return await SendAsync(preview, 200) != whole;
        });
        string? lossy = await SendAsync(preview, 200);
        await _cluster.Nodes[2].StartAsync();
        await Wait.UntilAsync(async () => await SendAsync(preview, 200) == whole);

        await SendAsync(Failover, 200, lossy);
    }

    [Fact]
    public async Task Voters_ChangeAfterThePreviewOfARemoval_KeepTheVoter()
    {
        await Wait.UntilAsync(async () => (await RunAsync("features upgrade kraft.version=1")).Code == 0);
        await Wait.UntilAsync(() => _cluster.Nodes[0].Node!.Quorum.KRaftVersion > 0);

        await CheckAsync(
            "DELETE /v1/quorum/voters/2?",
            () => Wait.UntilAsync(async () => (await RunAsync("quorum remove-voter 3")).Code == 0), status: null);
    }

    /// <param name="status">That of the request with the new state, or null to send it only as a dry run.</param>
    private async Task CheckAsync(string request, Func<Task> interfere, int? status)
    {
        string dryRun = request.Replace("?", "?dry_run=true&");
        string? seen = await SendAsync(dryRun, null);
        await interfere();

        await SendAsync(request, 412, seen);

        await SendAsync(status is null ? dryRun : request, status, $"W/{await SendAsync(dryRun, null)}");
    }

    private Task<ToolRun> RunAsync(string line) => ToolCluster.RunLineAsync(line, _cluster.Nodes[0].Address);

    private Task<string?> CreateAsync(string topic, int broker) => SendAsync(
        $$"""
        POST /v3/clusters/{{_cluster.ClusterId}}/topics? {"topic_name":"{{topic}}",
        "replicas_assignments":[{"partition_id":0,"broker_ids":[{{broker}}]}]}
        """, 201);

    private async Task StopAsync(TestNode node)
    {
        long epoch = node.Node!.Image.Cluster.Broker(node.Id)!.Epoch;
        await node.StopAsync();
        await Wait.UntilAsync(() => _cluster.Controller is not null
            && _cluster.Nodes[0].Node!.Image.Cluster.Broker(node.Id) is { IsFenced: true } now && now.Epoch == epoch);
    }

    /// <summary>Retries while the cluster is unavailable, and returns the ETag.</summary>
    /// <param name="status">Null for any success.</param>
    private async Task<string?> SendAsync(string line, int? status, string? seen = null)
    {
        string[] parts = line.Split(' ', 3);
        string? tag = null;
        await Wait.UntilAsync(async () =>
        {
            using HttpRequestMessage request = new(new HttpMethod(parts[0]), parts[1].TrimEnd('?', '&'));
            request.Content = parts.Length > 2 ? new StringContent(parts[2], Encoding.UTF8, "application/json") : null;
            request.Headers.TryAddWithoutValidation("If-Match", seen ?? "*");
            using HttpResponseMessage response = await _http.SendAsync(request);
            int code = (int)response.StatusCode;
            Assert.True(
                code == 503 || (status is null ? response.IsSuccessStatusCode : code == status),
                $"{line}: {code} {await response.Content.ReadAsStringAsync()}");
            tag = response.Headers.ETag?.Tag;
            return code != 503;
        });
        return tag;
    }
}
