using KRaftSharp.Testing;
using static KRaftSharp.Tests.Integration.Mirrors.CheckedTool;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Mirrors and restores change a cluster through our own messages, and have events like other changes.
/// </summary>
public sealed class CopyEventTests : IAsyncLifetime
{
    private readonly DirectoryInfo _backup = Directory.CreateTempSubdirectory("kraftsharp-events-");
    private KafkaTestCluster _source = null!;
    private KafkaTestCluster _target = null!;

    public async ValueTask InitializeAsync()
    {
        _source = await KafkaTestCluster.StartAsync();
        _target = await KafkaTestCluster.StartAsync(nodes: 3);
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
    }

    private async Task<string[]> ChangesAsync(string subject)
    {
        string[] lines = (await RunAsync(_target, "events --kind change")).Split('\n');
        string[] told = Array.FindAll(lines, line => line.Contains($"{subject}: "));
        Assert.All(told, line => Assert.Contains("User:ANONYMOUS", line));
        return Array.ConvertAll(told, line => line.Split($"{subject}: ")[1].Split(" [")[0]);
    }
}
