using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

[Trait("Category", "Slow")]
public sealed class OfflinePartitionTests
{
    [Fact]
    public async Task Produce_ShortLinesWithoutKeys_ReachEveryPartition()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("spread", 3);
        string lines = string.Join('\n', Enumerable.Range(0, 600));
        await ToolCluster.RunAsync(["produce", "spread"], cluster.Nodes[0].Address, lines, terminalWidth: null);

        Assert.Equal(3, (await cluster.ReadAllAsync("spread")).DistinctBy(record => record.Partition).Count());
    }

    [Fact]
    public async Task Commands_OnePartitionWithoutLeader_ServeTheOthersAndFail()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
        Task<ToolRun> RunAsync(string command, string input = "") =>
            ToolCluster.RunAsync(command.Split(' '), cluster.Nodes[0].Address, input, terminalWidth: null);
        string records = string.Concat(Enumerable.Range(0, 3).Select(i => $"{{\"partition\":{i},\"value\":{i}}}\n"));
        await RunAsync("topics create lone -p 3 -r 1");
        Assert.Equal(0, (await RunAsync("produce lone -f json", records)).Code);
        string offline = (await RunAsync("topics describe lone --output tsv")).Rows.Single(
            row => row[2] == $"{cluster.Nodes[1].Id}")[1];
        await cluster.Nodes[1].StopAsync();
        string[] commands =
        [
            "partitions offsets lone", "consume lone --from-beginning -e", "consume lone -o -5 -e",
            "transactions producers lone",
        ];

        Task<ToolRun> produce = RunAsync($"produce lone -p {offline} --timeout-ms 1000", "x\n");
        ToolRun[] runs = await Task.WhenAll(commands.Select(command => RunAsync(command + " --timeout-ms 4000")));

        Assert.All(runs, run =>
        {
            Assert.Contains($"skipped partition 'lone-{offline}'", run.Error);
            Assert.Equal((1, 2), (run.Code, run.Output.Count(letter => letter == '\n')));
        });
        // Less than the default delivery timeout.
        Assert.Equal(1, (await produce.WaitAsync(TimeSpan.FromSeconds(90))).Code);
    }
}
