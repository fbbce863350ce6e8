using System.Text.Json;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>A partition whose last in-sync replica has crashed while the other one is away.</summary>
public sealed class RecoverTests
{
    [Fact]
    public async Task Recover_OneReplicaIsAbsent_HealthAndPlanNameItAndExecutionKeepsTheRecords()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await admin.Topics.CreateAsync(new NewTopic("orders")
        {
            Assignments = [[1, 2]],
            Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "1" },
        });
        await cluster.ProduceAsync("orders", null, "first");
        await cluster.Nodes[1].StopAsync();
        await cluster.ProduceAsync("orders", null, "second");
        await cluster.Nodes[0].KillAsync();
        await cluster.Nodes[0].StartAsync();

        const string Finding = "orders-0: It waits for node 2, which can hold acknowledged records that the others "
            + "lack. Node 1 has offsets 0 to 1, last epoch 0.";
        await Wait.UntilAsync(async () =>
            (await RunAsync("cluster health")).Output.Contains(Finding, StringComparison.Ordinal));
        ToolRun plan = await RunAsync("partitions recover orders");
        Assert.Contains("If node 1 is elected, it continues at offset 2.", plan.Output, StringComparison.Ordinal);
        using JsonDocument json = JsonDocument.Parse((await RunAsync("partitions recover --output json")).Output);
        Assert.Equal(1, Assert.Single(json.RootElement.EnumerateArray()).GetProperty("bestReplica").GetInt32());

        ToolRun execution = await RunAsync("partitions recover --execute");

        Assert.Equal(0, execution.Code);
        Assert.Contains("elected a leader for 1 of 1 partition", execution.Error, StringComparison.Ordinal);
        Assert.Equal("first\nsecond\n", (await RunAsync("consume orders --from-beginning -e")).Output);

        Task<ToolRun> RunAsync(string command) =>
            ToolCluster.RunAsync(command.Split(' '), cluster.Nodes[0].Address, "", terminalWidth: null);
    }
}
