using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

[Trait("Category", "Slow")]
public sealed class SafeToRestartTests
{
    private const string Hour = "--wait-ms 3600000";

    [Fact]
    public async Task Command_OnThreeNodes_WaitsOnlyForWhatCanMend()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(3);
        Assert.Equal(0, (await RunAsync(cluster, "topics create single --partitions 3 --replication-factor 1")).Code);
        await ExpectAsync(cluster, $"1 {Hour}", 0, "cannot mend this: 1 partition would have no leader");
        await ExpectAsync(cluster, $"9 {Hour}", 1, "node 9 is no voter and no registered broker");

        await cluster.Nodes[2].KillAsync();
        Task<ToolRun> waiting = RunAsync(cluster, $"cluster safe-to-restart 1 {Hour} --timeout-ms 3600000");
        await ExpectAsync(cluster, "1 --stopping --wait-ms 1500", 1, "waiting: The quorum would have 1 of 3 voters");
        await Task.WhenAll(
            ExpectAsync(cluster, $"1 --stopping {Hour}", 0, "all running nodes are stopping"),
            ExpectAsync(cluster, $"2 --stopping {Hour}", 0, "all running nodes are stopping"));
        Assert.False(waiting.IsCompleted);
        await cluster.Nodes[2].StartAsync();
        Assert.Equal(0, (await waiting).Code);

        await Task.WhenAll(cluster.Nodes.Skip(1).Select(node => node.KillAsync()));
        await ExpectAsync(cluster, $"1 {Hour} --timeout-ms 1000", 1, "No majority");
    }

    [Fact]
    public async Task Command_OnTheOnlyVoter_OnlyWarns()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(1);

        await ExpectAsync(cluster, $"1 {Hour}", 0, "cannot mend this: The quorum would have 0 of 1 voters");
    }

    private static Task ExpectAsync(KafkaTestCluster cluster, string arguments, int code, string text) =>
        Wait.UntilAsync(async () => await RunAsync(cluster, $"cluster safe-to-restart {arguments}") is var run
            && run.Code == code && run.Error.Contains(text, StringComparison.Ordinal));

    private static Task<ToolRun> RunAsync(KafkaTestCluster cluster, string line) =>
        ToolCluster.RunAsync(line.Split(' '), cluster.BootstrapServers, "", null).WaitAsync(Wait.Timeout);
}
