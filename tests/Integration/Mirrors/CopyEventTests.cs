using KRaftSharp.Testing;
using static KRaftSharp.Tests.Integration.Mirrors.CheckedTool;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Mirrors and restores change a cluster through our own messages, and have events like other changes.
/// </summary>
[Trait("Category", "Slow")]
public sealed class CopyEventTests : IAsyncLifetime
{
    private readonly DirectoryInfo _backup = Directory.CreateTempSubdirectory("kraftsharp-events-");
    private KafkaTestCluster _source = null!;
    private KafkaTestCluster _target = null!;

    public async ValueTask InitializeAsync()
    {
        _source = await KafkaTestCluster.StartAsync();
        _target = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        });
        await _source.CreateTopicAsync("orders");
        await _source.ProduceAsync("orders", "alice", "tea");
    }

    public async ValueTask DisposeAsync()
    {
        await _target.DisposeAsync();
        await _source.DisposeAsync();
        _backup.Delete(recursive: true);
    }

    [Fact]
    public async Task Restore_BetweenADryRunAndARefusal_IsToldOnce()
    {
        await RunAsync(_source, $"backup create {_backup}");

        await RunAsync(_target, $"restore {_backup}");
        await RunAsync(_target, $"restore {_backup} --execute");
        await RunAsync(_target, $"restore {_backup} --execute", code: 1);

        Assert.Equal(["created by a restore", "restored, and opened for writes"], await ChangesAsync("topic orders"));
    }

    [Fact]
    public async Task Mirror_ThroughItsLife_HasOneEventForEachChange()
    {
        await RunAsync(_target, $"mirror create m --source {_source.BootstrapServers} --topics orders");
        await RunAsync(_target, "mirror status m --watch");
        await RunAsync(_target, "mirror alter m --topics ord.*");
        await RunAsync(_target, "mirror failover m --dry-run");
        await RunAsync(_target, "mirror promote m");
        await RunAsync(_target, "mirror delete m");

        Assert.Equal(["created for 1 topic", "altered", "promoted 1 topic", "deleted"], await ChangesAsync("mirror m"));
        Assert.Contains("topic orders: promoted, and opened", await RunAsync(_target, "events --topic orders"));
    }

    [Fact]
    public async Task Failover_OverHttp_HasTheEventsOfTheCli()
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        await RunAsync(_target, $"mirror create m --source {_source.BootstrapServers}");
        await RunAsync(_target, "mirror status m --watch");

        using HttpResponseMessage response = await http.PostAsync(
            $"{_target.Nodes[0].Server!.AdminAddresses[0]}/v1/mirrors/m:failover?timeout_ms=60000", null);

        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        Assert.Equal(["failed over, and opened for writes"], await ChangesAsync("topic orders"));
        Assert.Equal("failed over 1 topic with 0 open transactions", (await ChangesAsync("mirror m"))[^1]);
        Assert.Empty(await ChangesAsync("cluster"));
    }

    private async Task<string[]> ChangesAsync(string subject)
    {
        string[] lines = (await RunAsync(_target, "events --kind change")).Split('\n');
        string[] told = Array.FindAll(lines, line => line.Contains($"{subject}: "));
        Assert.All(told, line => Assert.Contains("User:ANONYMOUS", line));
        return Array.ConvertAll(told, line => line.Split($"{subject}: ")[1].Split(" [")[0]);
    }
}
