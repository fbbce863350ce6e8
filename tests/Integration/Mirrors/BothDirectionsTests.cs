using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Mirrors;

[Trait("Category", "Slow")]
public sealed class BothDirectionsTests
{
    [Fact]
    public async Task Topic_IsDeletedAtItsOrigin_IsNamedInABackupOfItsCopyAndReturnsOnlyAfterAFailover()
    {
        await using KafkaTestCluster east = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster west = await KafkaTestCluster.StartAsync();
        using MirrorTool atEast = new(east), atWest = new(west);
        await east.CreateTopicAsync("orders");
        await east.ProduceAsync("orders", "k", "v");
        await atWest.DoAsync($"create east --source {east.BootstrapServers}");
        await atWest.HasAsync("east", "orders", 1);
        await atEast.DoAsync($"create west --source {west.BootstrapServers}");
        Assert.DoesNotContain("orders", (await atEast.DoAsync("status west")).Output);

        await RunAsync(east, "topics", "delete", "orders", "--yes");

        await atEast.ShowsAsync("west", "orders", "stopped", "was deleted here");
        Assert.Contains("'east' was behind", (await RunAsync(west, "backup", "create", atWest.PathOf("b"))).Error);
        Assert.Empty(east.Nodes[0].Node!.Image.Mirrors.Topics);
        await atWest.DoAsync("failover east");
        await atEast.HasAsync("west", "orders", 1);
    }

    private static Task<ToolRun> RunAsync(KafkaTestCluster cluster, params string[] arguments) =>
        ToolCluster.RunAsync(arguments, cluster.BootstrapServers, "", terminalWidth: null);
}
