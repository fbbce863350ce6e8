using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Mirrors;

[Trait("Category", "Slow")]
public sealed class ApplyOnCopyTests
{
    [Fact]
    public async Task Apply_FileOfTheSource_LeavesTheMirrorsValuesAndThenTheRecords()
    {
        await using KafkaTestCluster old = await KafkaTestCluster.StartAsync(
            new TestClusterOptions { Properties = new Dictionary<string, string> { ["log.retention.ms"] = "-1" } });
        await using KafkaTestCluster here = await KafkaTestCluster.StartAsync();
        using MirrorTool mirror = new(here);
        await old.CreateTopicAsync("orders");
        await RunAsync(old, "produce orders -f json", """{"value": "v", "timestamp": 1000}""");
        string file = (await RunAsync(old, "export --only topics")).Output;

        ToolRun created = await mirror.DoAsync($"create old --source {old.BootstrapServers}");
        Assert.Contains("retention.ms=-1 is a default of the original's cluster", created.Output + created.Error);
        await mirror.HasAsync("old", "orders", 1);
        Assert.Empty((await RunAsync(here, "apply -", file)).Rows);

        await mirror.DoAsync("promote old");
        ToolRun refused = await RunAsync(here, "apply - --execute", file);
        Assert.True(refused.Code == 1 && refused.Error.Contains("add to its configs: retention.ms: -1"), refused.Error);
    }

    private static Task<ToolRun> RunAsync(KafkaTestCluster cluster, string line, string input = "") =>
        ToolCluster.RunLineAsync($"{line} --timeout-ms 1m", cluster.BootstrapServers, input);
}
