using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Mirrors;

[Trait("Category", "Slow")]
public sealed class SameClusterIdTests
{
    private static readonly TestClusterOptions Options = new() { ClusterId = "5L6g3nShT-eMCtK--X86sw" };

    [Fact]
    public async Task Sites_WithOneId_MirrorEachOtherButNotThemselves_AndShareNoBackup()
    {
        await using KafkaTestCluster east = await KafkaTestCluster.StartAsync(Options);
        await using KafkaTestCluster west = await KafkaTestCluster.StartAsync(Options);
        await using KafkaTestCluster north = await KafkaTestCluster.StartAsync(Options);
        using MirrorTool atEast = new(east), atWest = new(west), atNorth = new(north);
        await atEast.RefusesAsync($"create self --source {east.BootstrapServers}", "The source is this cluster");
        await east.CreateTopicAsync("orders");
        await east.ProduceAsync("orders", "k", "v");

        await atWest.DoAsync($"create east --source {east.BootstrapServers}");
        await atWest.HasAsync("east", "orders", 1);
        await atNorth.DoAsync($"create west --source {west.BootstrapServers}");
        await atNorth.HasAsync("west", "orders", 1);
        await atEast.DoAsync($"create west --source {west.BootstrapServers}");

        Assert.DoesNotContain("orders", (await atEast.DoAsync("status west")).Output);
        await atWest.RefusesAsync($"alter east --source {north.BootstrapServers}", "needs another mirror");
        Assert.Equal(0, (await SaveAsync(east)).Code);
        Assert.Contains("another cluster with the same id", (await SaveAsync(west)).Error);

        Task<ToolRun> SaveAsync(KafkaTestCluster cluster) => ToolCluster.RunAsync(
            ["backup", "create", atEast.PathOf("backup")], cluster.BootstrapServers, "", terminalWidth: null);
    }
}
