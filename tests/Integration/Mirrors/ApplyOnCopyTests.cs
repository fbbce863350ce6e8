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
        await RunAsync(old, "produce orders -f json --timestamps keep", """{"value": "v", "timestamp": 1000}""");
        string file = (await RunAsync(old, "export --only topics")).Output;

        ToolRun created = await mirror.DoAsync($"create old --source {old.BootstrapServers}");
        Assert.Contains("retention.ms=-1 is a default of the original's cluster", created.Output + created.Error);
        await mirror.HasAsync("old", "orders", 1);
        Assert.Empty((await RunAsync(here, "apply -", file)).Rows);

        await mirror.DoAsync("promote old");
        ToolRun refused = await RunAsync(here, "apply - --execute", file);
        Assert.True(refused.Code == 1 && refused.Error.Contains("add to its configs: retention.ms: -1"), refused.Error);
    }

    [Fact]
    public async Task Apply_WithoutTheRightToSeeMirrors_LeavesTheMirrorsValues()
    {
        await using KafkaTestCluster old = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster here = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["allow.everyone.if.no.acl.found"] = "true",
            },
        });
        using MirrorTool mirror = new(here);
        await old.CreateTopicAsync("orders");
        await mirror.DoAsync($"create old --source {old.BootstrapServers}");
        await mirror.HasAsync("old", "orders", 0);

        // The first ACL on the cluster ends the access of everyone, so the node needs its own right.
        const string Acls = "acls: [{principal: 'User:*', cluster: true, operations: cluster-action}]";
        ToolRun limited = await RunAsync(here, "apply - --execute --yes", Acls);
        Assert.True(limited.Code == 0, limited.Error);
        Assert.Equal(1, (await mirror.RunAsync("status old")).Code);

        Assert.Empty((await RunAsync(here, "apply -", "topics: [{name: orders}]")).Rows);
    }

    [Theory]
    [InlineData("delete", "retention.ms")]
    [InlineData("compact", "min.compaction.lag.ms")]
    public async Task Unattended_ShorterLimitOnAnEmptyCopy_NeedsYesUntilThePromotion(string policy, string key)
    {
        await using KafkaTestCluster old = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster here = await KafkaTestCluster.StartAsync();
        using MirrorTool mirror = new(here);
        await RunAsync(old, $"topics create orders -c cleanup.policy={policy} -c {key}=30d");
        await mirror.DoAsync($"create old --source {old.BootstrapServers}");
        await mirror.HasAsync("old", "orders", 0);
        string file = $"topics: [{{name: orders, configs: {{cleanup.policy: {policy}, {key}: 1d}}}}]";

        ToolRun refused = await RunAsync(here, "apply - --unattended --execute", file);
        await mirror.DoAsync("promote old");
        ToolRun made = await RunAsync(here, "apply - --unattended --execute", file);

        Assert.True(refused.Code == 1 && refused.Error.Contains("have yet to arrive"), refused.Error);
        Assert.Contains($"{key}: 2592000000 (30 days) -> 86400000", Assert.Single(made.Rows)[3]);
    }

    private static Task<ToolRun> RunAsync(KafkaTestCluster cluster, string line, string input = "") =>
        ToolCluster.RunLineAsync($"{line} --timeout-ms 1m", cluster.BootstrapServers, input);
}
