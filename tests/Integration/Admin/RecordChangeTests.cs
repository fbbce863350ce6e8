using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The routes that write and delete records, and their guards.</summary>
public sealed class RecordChangeTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    private const string Text = """{"type":"STRING","data":"v"}""";

    [Fact]
    public async Task DeleteRecords_OfOnePartition_NeedsOneLimitAndKeepsTheRest()
    {
        const string Path = "/v1/topics/trimmed/partitions/1/records";
        await admin.CreateTopicAsync("trimmed", partitions: 2);
        foreach (int partition in (int[])[0, 1, 1, 1])
        {
            await ProduceAsync("trimmed", "", $$"""{"partition_id":{{partition}},"value":{{Text}}}""");
        }

        foreach (string wrong in (string[])
            ["", "?before_offset=", "?before_offset=1&all=true", "?before_offset=4", "?before_ms=1700000000"])
        {
            await DeleteAsync(Path + wrong, 400);
        }

        await DeleteAsync("/v1/topics/trimmed/partitions/2/records?all=true", 404);
        await DeleteAsync("/v1/topics/trimmed/records?partition=1", 400);
        await DeleteAsync("/v1/topics/trimmed/records?start_offsets=1,x", 400);
        await DeleteAsync("/v1/topics/trimmed/records?start_offsets=1", 409);
        Assert.Equal("3 0 [3]", Counts(await DeleteAsync($"{Path}?before_ms=9000000000000&dry_run=true", 200)));
        Assert.Equal("2 1 [2]", Counts(await DeleteAsync($"{Path}?before_offset=2", 200)));
        Assert.Equal("0 1 [2]", Counts(await DeleteAsync($"{Path}?before_offset=1", 200)));
        Assert.Equal("1 0 [3]", Counts(await DeleteAsync($"{Path}?all=true", 200)));
        Assert.Equal("1 0 [1,3]", Counts(await DeleteAsync("/v1/topics/trimmed/records", 200)));

        static string Counts(JsonNode result) =>
            $"{result["records"]} {result["kept"]} {result["start_offsets"]!.ToJsonString()}";
    }

    [Theory]
    [InlineData("DELETE", "~/topics/#", null)]
    [InlineData("PATCH", "~/topics/#", """{"partitions_count":2}""")]
    [InlineData("PUT", "~/topics/#/configs/retention.ms", """{"value":"1"}""")]
    [InlineData("POST", "~/topics/#/records", """{"value":{"data":1}}""")]
    [InlineData("DELETE", "/v1/topics/#/records", null)]
    [InlineData("DELETE", "/v1/topics/#/partitions/0/records", null)]
    [InlineData("POST", "/v1/topics/#/dead-letters:replay", null)]
    public async Task Change_WithTheIdOfAnEarlierTopic_IsRejected(string method, string path, string? body)
    {
        string topic = $"{Guid.NewGuid():N}";
        await admin.CreateTopicAsync(topic);
        JsonNode seen = (await admin.GetAsync($"/v1/lists/topics?name={topic}"))["items"]![0]!;
        await DeleteAsync($"{admin.Cluster}/topics/{topic}?topic_id={seen["topic_id"]}", 204);
        await admin.CreateTopicAsync(topic);
        string query = $"?topic_id={seen["topic_id"]}{(path.Contains("/0/") ? "&all=true" : "")}";

        JsonNode error =
            await admin.SendAsync(new(method), path.Replace("~", admin.Cluster).Replace("#", topic) + query, body, 404);

        Assert.Contains("deleted and created again", $"{error["message"]}");
    }

    [Fact]
    public async Task Write_ToTheRegistrysTopic_IsRejectedUnlessForced()
    {
        await admin.CreateTopicAsync("letters.dlq");
        await admin.PostAsync("/v1/schema-registry/subjects/any/versions", """{"schema":"\"int\""}""");
        string record = $$"""{"key":{{Text}},"value":{{Text}}}""";

        await admin.PostAsync($"{admin.Cluster}/topics/_schemas/records", record, 409);
        await admin.PostAsync("/v1/topics/letters.dlq/dead-letters:replay?to=_schemas", "{}", 409);

        Assert.Equal(200, (int)(await ProduceAsync("_schemas", "?force=true&dry_run=true", record))["error_code"]!);
    }

    [Theory]
    [InlineData("crc32", "alice", 5, "", "200 3", "placed by crc32")]
    [InlineData("conform", "alice", 5, "?conform=true", "200 5", "")]
    [InlineData("unknown", "a b c d", 4, "?conform=true", "40901 ", "Give the key's partition")]
    [InlineData("forced", "a b c d", 4, "?conform=true&force=true", "200 3", "")]
    public async Task Produce_KeyThatAnotherHashHasPlaced_FollowsItOnlyOnRequest(
        string topic, string keys, int partition, string query, string expected, string message)
    {
        // Of six partitions, murmur2 puts alice into 3, and librdkafka into 5.
        await admin.PostAsync($"{admin.Cluster}/topics", $$"""
            {"topic_name":"{{topic}}","partitions_count":6,"configs":[{"name":"cleanup.policy","value":"compact"}]}
            """, 201);
        foreach (string key in keys.Split(' '))
        {
            await ProduceAsync(topic, "", Record(key, $"{partition}"));
        }

        await admin.GetAsync($"/v1/topics/{topic}/forms"); // reads the newest records again, as the console does

        JsonNode result = await ProduceAsync(topic, query, Record("alice", "null"));

        Assert.Equal(expected, $"{result["error_code"]} {result["partition_id"]}");
        Assert.Contains(message, $"{result["message"]}");

        static string Record(string key, string partition) =>
            $$"""{"partition_id":{{partition}},"key":{"type":"STRING","data":"{{key}}"},"value":{{Text}}}""";
    }

    private Task<JsonNode> ProduceAsync(string topic, string query, string record) =>
        admin.PostAsync($"{admin.Cluster}/topics/{topic}/records{query}", record);

    private Task<JsonNode> DeleteAsync(string path, int status) =>
        admin.SendAsync(HttpMethod.Delete, path, null, status);
}
