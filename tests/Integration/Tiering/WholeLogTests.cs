using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Tiering.HistoryCluster;

namespace KRaftSharp.Tests.Integration.Tiering;

/// <summary>Each reader of records on a topic that is mostly in the store. Each test has a topic of its own, so that
/// no cache hides the store.</summary>
[Trait("Category", "Slow")]
public sealed class WholeLogTests(HistoryCluster cluster) : IClassFixture<HistoryCluster>
{
    private static readonly int[] Committed = [.. Enumerable.Range(0, Count).Where(id => !IsAborted(id))];

    [Fact]
    public async Task Search_InEitherDirectionAndByTime_FindsEachCommittedRecord()
    {
        await cluster.FillAsync("search");

        Assert.Equal(Committed.Reverse(), await SearchAsync("limit=0"));
        Assert.Equal(Committed, await SearchAsync("limit=0&order=oldest"));
        Assert.Equal([40], await SearchAsync("text=value-40-&committed=false"));
        Assert.Equal([7, 6, 5], await SearchAsync($"at_ms={FirstMs + 7000}&limit=3"));

        async Task<IEnumerable<int>> SearchAsync(string query)
        {
            string text = await cluster.Http.GetStringAsync($"/v1/topics/search/search?{query}");
            JsonNode[] lines = [.. text.TrimEnd().Split('\n').Select(line => JsonNode.Parse(line)!)];
            Assert.Equal("[] [2,3]", $"{lines[^1]["errors"]} {lines[^1]["fetched_from"]!.ToJsonString()}");
            return lines.Where(line => $"{line["type"]}" == "record").Select(IdOf);
        }
    }

    [Fact]
    public async Task RecordPagesAndOffsetResets_ByOffsetOrTime_ReachTheHistory()
    {
        await cluster.FillAsync("pages");
        string reset = $$"""{"to":"timestamp","value":{{FirstMs + 4500}},"topics":["pages"]}""";

        Assert.Equal(Committed.Where(id => id % 3 == 1), await PageAsync(1, "offset=0&limit=100&committed=true"));
        Assert.Equal([8, 11], await PageAsync(2, $"timestamp={FirstMs + 7000}&limit=2"));
        JsonNode changes = JsonNode.Parse((await cluster.SendAsync("/v1/groups/pages/offsets:reset", reset)).Body)!;
        Assert.Equal([2, 2, 1], changes.AsArray().Select(change => (int)change!["after"]!));

        async Task<IEnumerable<int>> PageAsync(int partition, string query) =>
            (await cluster.GetAsync($"/v1/topics/pages/partitions/{partition}/records?{query}"))["records"]!.AsArray()
                .Select(record => IdOf(record!));
    }

    [Fact]
    public async Task Routes_ObjectsMissing_FailAndNeverTakeTheEndInstead()
    {
        await cluster.FillAsync("lost");
        foreach (var entry in cluster.Nodes.RemoteStore.Entries.Where(entry => entry.Key.Contains("lost-")))
        {
            cluster.Nodes.RemoteStore[entry.Key] = null;
        }

        (int Status, string Body)[] responses =
        [
            await cluster.SendAsync("/v1/topics/lost/partitions/0/records?offset=0"),
            await cluster.SendAsync($"/v1/topics/lost/partitions/1/records?timestamp={FirstMs}"),
            await cluster.SendAsync(
                "/v1/groups/lost/offsets:reset", $$"""{"to":"timestamp","value":{{FirstMs}},"topics":["lost"]}"""),
        ];
        ToolRun deletion = await cluster.ToolAsync("topics delete-records lost --before-time 2023-11-14T22:13:25Z");

        Assert.All(responses, one => Assert.Equal((503, true), (one.Status, one.Body.Contains("tiered"))));
        Assert.NotEqual(0, deletion.Code);
        JsonNode last = await cluster.GetAsync("/v1/topics/lost/partitions/0/records?limit=1");
        Assert.Equal(0, (int)last["log_start_offset"]!);
    }

    [Fact]
    public async Task Tool_ConsumeAndReset_ReachTheHistory()
    {
        await cluster.FillAsync("tool");

        ToolRun all = await cluster.ToolAsync(
            "consume tool --from-beginning --until-end --isolation-level read_committed");
        ToolRun reset = await cluster.ToolAsync(
            "groups reset-offsets tool tool --to-datetime 2023-11-14T22:13:24.500Z --output json");

        Assert.Equal(
            Committed.Select(id => $"value-{id}-").Order(),
            all.Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Order());
        Assert.True(reset.Code == 0, reset.Error);
        Assert.Equal([2, 2, 1], JsonNode.Parse(reset.Output)!.AsArray().Select(row => (int)row!["to"]!));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task DeadLetterReplay_LettersAndTheirRecordsInTheStore_RestoresThem(bool byTool)
    {
        string topic = $"origin-{byTool}";
        await Task.WhenAll(
            cluster.FillAsync(topic), cluster.Nodes.CreateTopicAsync($"{topic}.to"),
            cluster.FillAsync($"{topic}.dlq", id =>
            [
                new(DeadLetterHeaders.Topic, Bytes(topic)), new(DeadLetterHeaders.Partition, Bytes(id % 3)),
                new(DeadLetterHeaders.Offset, Bytes((id / 3) + (id / 30))), new("filler", new byte[400]),
            ]));

        if (byTool)
        {
            Assert.Equal(0, (await cluster.ToolAsync($"dead-letters replay {topic}.dlq --to {topic}.to")).Code);
        }
        else
        {
            await cluster.SendAsync($"/v1/topics/{topic}.dlq/dead-letters:replay?to={topic}.to", "");
        }

        Assert.Equal(
            Committed.Select(id => $"value-{id}-").Order(),
            (await cluster.Nodes.ReadAllAsync($"{topic}.to")).Select(record => record.Value?.Trim()).Order());
    }

    [Fact]
    public async Task ShareGroup_FromATimeInTheHistory_GetsCommittedRecordsAndCopiesDeadLetters()
    {
        await cluster.FillAsync("jobs");
        await cluster.Nodes.CreateTopicAsync(
            "dlq.jobs", 1, new Dictionary<string, string> { ["errors.deadletterqueue.group.enable"] = "true" });
        await using KafkaAdmin admin = cluster.Nodes.CreateAdmin();
        TimeSpan age = cluster.Nodes.Clock.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(FirstMs);
        await admin.Configs.AlterAsync(ConfigResource.Group("workers"),
        [
            ConfigChange.Set("share.auto.offset.reset", $"by_duration:P{age.Days + 2}D"),
            ConfigChange.Set("share.isolation.level", "read_committed"),
            ConfigChange.Set("errors.deadletterqueue.topic.name", "dlq.jobs"),
            ConfigChange.Set("errors.deadletterqueue.copy.record.enable", "true"),
        ]);
        await Wait.UntilAsync(() => cluster.Nodes.Nodes.All(
            node => node.Node!.Image.Configs.For(new(Quorum.Metadata.ConfigResourceType.Group, "workers")).Count == 4));
        await using KafkaShareConsumer worker = cluster.Nodes.CreateShareConsumer(
            new() { GroupId = "workers", AcknowledgementMode = AcknowledgementMode.Explicit });
        worker.Subscribe("jobs");
        List<string> keys = [];

        await Wait.UntilAsync(async () =>
        {
            foreach (ConsumerRecord record in await worker.PollAsync(TimeSpan.FromMilliseconds(100)))
            {
                keys.Add(Encoding.UTF8.GetString(record.Key!.Value.Span));
                worker.Acknowledge(record, keys[^1] == "4" ? AcknowledgeType.Reject : AcknowledgeType.Accept);
            }

            return keys.Count >= Committed.Length;
        });
        await worker.CommitAsync();

        Assert.Equal(Committed.Select(id => $"{id}").Order(), keys.Order());
        await Wait.UntilAsync(async () => (await cluster.Nodes.ReadAllAsync("dlq.jobs")).Count > 0);
        Assert.Equal("value-4-", (await cluster.Nodes.ReadAllAsync("dlq.jobs")).Single().Value?.Trim());
    }

    private static int IdOf(JsonNode record) => (int)(((long)record["timestamp_ms"]! - FirstMs) / 1000);
}
