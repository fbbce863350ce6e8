using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Storage;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary><c>partitions verify</c> on three nodes.</summary>
public sealed class VerifyTests
{
    [Fact]
    public async Task Verify_ReplicaIsDamagedOrDown_FailsAndNamesIt()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await admin.Topics.CreateAsync(new NewTopic("orders") { Assignments = [[1, 2, 3]] });
        await cluster.ProduceAsync("orders", null, "first");

        ToolRun intact = await RunAsync("partitions verify");
        Assert.Equal((0, ""), (intact.Code, intact.Output));
        Assert.Contains("verified 3 replicas", intact.Error, StringComparison.Ordinal);

        IStorageFile file = cluster.Nodes[1].Node!.Replicas!.Partitions[0].Log.Segments[0].File;
        file.Write([0x7f], file.Length - 3);
        ToolRun damaged = await RunAsync("partitions verify orders:0 --throttle 10MB");
        Assert.Equal(1, damaged.Code);
        Assert.Matches(@"^orders\t0\t2\tdamaged\t.*0\.log is corrupt at offsets 0 to 0\.\n$", damaged.Output);
        await Wait.UntilAsync(async () => (await RunAsync("cluster health")) is { Code: 0 } health
            && health.Output.TrimEnd() == "health: Green"
            && health.Error.Contains("logs found corrupt: 1; logs repaired: 1", StringComparison.Ordinal));
        ToolRun repaired = await RunAsync("partitions verify");
        Assert.Equal((0, ""), (repaired.Code, repaired.Output));

        await cluster.Nodes[2].StopAsync();
        ToolRun down = await RunAsync("partitions verify orders");
        Assert.Equal(1, down.Code);
        Assert.Contains("orders\t0\t3\tunverified\t", down.Output, StringComparison.Ordinal);

        Task<ToolRun> RunAsync(string command) => ToolCluster.RunLineAsync(command, cluster.Nodes[0].Address);
    }
}
