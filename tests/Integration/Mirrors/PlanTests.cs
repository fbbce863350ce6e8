using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Backup;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Backup.BackupClusters;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>A mirror and a restore of one topic, between two clusters of three nodes with different schemas.</summary>
[Trait("Category", "Slow")]
public sealed class PlanTests(BackupClusters clusters) : IClassFixture<BackupClusters>
{
    private static readonly ConfigResource Workers = ConfigResource.Group("workers");
    private static readonly ConfigResource Jobs = ConfigResource.Topic("jobs");
    private static readonly TopicPartition Partition = new("jobs", 0);

    [Fact]
    public async Task Copy_WithGroupsAndOtherSchemas_BringsTheGroupsAndNeedsConsent()
    {
        await using KafkaAdmin there = clusters.Source.CreateAdmin(), here = clusters.Target.CreateAdmin();
        using MirrorTool tool = new(clusters.Target);
        await FillAsync(there);
        Succeeded(await RunAsync(clusters.Source, "backup", "create", clusters.FolderOf("all")));
        string[] drill = ["--topics", "jobs", "--rename", "jobs=drill", "--output", "json"];
        string create = $"create old --source {clusters.Source.BootstrapServers} --topics jobs";

        ToolRun refused = await clusters.RestoreAsync("all", drill);
        Assert.Equal(1, refused.Code);
        AssertSchemas(JsonElement.Parse(refused.Output)[0]);
        AssertSchemas((await tool.DoAsync($"{create} --dry-run --output json")).Json);
        Assert.DoesNotContain(await here.Topics.ListAsync(), topic => topic.Name is "jobs" or "drill");

        Succeeded(await clusters.RestoreAsync("all", [.. drill, "--accept-loss"]));
        Assert.Equal((1, 1), await PositionsAsync(here, "drill"));
        await HasAsync(here, Workers, "share.delivery.count.limit", "3");

        await tool.DoAsync(create);
        await tool.HasAsync("old", "jobs", 2);
        await here.Configs.AlterAsync(Jobs, [ConfigChange.Set("retention.ms", "77777777")]);
        await there.Configs.AlterAsync(Workers, [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        await MoveAsync(there, 2);
        AssertSchemas((await tool.DoAsync("failover old --dry-run --output json")).Json);
        await tool.RefusesAsync("promote old --timeout-ms 60000", "lost: schema 1 (string)");

        Assert.Contains("retention.ms is '77777777' here", (await tool.DoAsync("promote old --accept-loss")).Error);
        Assert.Equal((2, 2), await PositionsAsync(here, "jobs"));
        await HasAsync(here, Workers, "share.auto.offset.reset", "earliest");
        await HasAsync(here, Jobs, "retention.ms", "77777777");
    }

    [Fact]
    public async Task Commands_WithAMistypedTopic_NameItAndFail()
    {
        using MirrorTool tool = new(clusters.Target);
        await clusters.Source.CreateTopicAsync("right");
        string create = $"create typo --source {clusters.Source.BootstrapServers} --topics right,jbos";
        Assert.Contains("lost: pattern jbos", (await tool.DoAsync(create)).Error);
        await tool.ShowsAsync("typo", "right", "mirroring");

        await RefusesAsync("alter typo --topics jbos|right");
        await RefusesAsync("promote typo");
        await RefusesAsync("failover typo --topics right,jbos");

        await tool.ShowsAsync("typo", "right", "writable");

        Task RefusesAsync(string line) => tool.RefusesAsync($"{line} --timeout-ms 60000", "lost: pattern jbos");
    }

    private static void AssertSchemas(JsonElement output) => Assert.Equal(
        ["1 (string) lost", "3 (long) left out"],
        output.GetProperty("plan").EnumerateArray().Where(item => $"{item.GetProperty("kind")}" == "schema")
            .Select(item => $"{item.GetProperty("name")} {item.GetProperty("result")}").Order());

    private static Task HasAsync(KafkaAdmin admin, ConfigResource resource, string key, string value) =>
        Wait.UntilAsync(async () =>
            (await admin.Configs.DescribeAsync(resource)).Any(entry => (entry.Name, entry.Value) == (key, value)));

    private static async Task<(long, long)> PositionsAsync(KafkaAdmin admin, string topic) => (
        (await admin.Groups.ListOffsetsAsync("billing"))[new(topic, 0)].Offset,
        (await admin.ShareGroups.ListOffsetsAsync(Workers.Name))[new(topic, 0)].Value.StartOffset);

    private static async Task MoveAsync(KafkaAdmin admin, long offset)
    {
        Dictionary<TopicPartition, OffsetAndMetadata> committed = new() { [Partition] = new(offset) };
        (await admin.Groups.AlterOffsetsAsync("billing", committed)).ThrowIfAnyFailed();
        (await admin.ShareGroups.AlterOffsetsAsync(
            Workers.Name, new Dictionary<TopicPartition, long> { [Partition] = offset })).ThrowIfAnyFailed();
    }

    private static async Task RegisterAsync(KafkaTestCluster cluster, params string[] types)
    {
        using HttpClient http = new();
        foreach (string type in types)
        {
            using HttpResponseMessage response = await http.PostAsJsonAsync(
                $"{cluster.Nodes[0].RegistryUrls[0]}/subjects/{type}/versions", new { schema = $"\"{type}\"" });
            response.EnsureSuccessStatusCode();
        }
    }

    private async Task FillAsync(KafkaAdmin there)
    {
        await there.Configs.AlterAsync(Workers, [ConfigChange.Set("share.delivery.count.limit", "3")]);
        await clusters.Source.CreateTopicAsync("jobs");
        await clusters.Source.ProduceAsync("jobs", null, "first");
        await clusters.Source.ProduceAsync("jobs", null, "second");
        await MoveAsync(there, 1);
        await RegisterAsync(clusters.Source, "string", "int", "long");
        await RegisterAsync(clusters.Target, "bytes", "int");
    }
}
