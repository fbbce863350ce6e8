using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Valid names and bodies that a web server tends to mangle.</summary>
public sealed class UnusualInputTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    [Theory]
    [InlineData("team/orders", "team%2Forders")]
    [InlineData("team%2Forders", "team%252Forders")]
    [InlineData("a b:c?ü", "a%20b%3Ac%3F%C3%BC")]
    [InlineData(".", "%2E")]
    [InlineData("..", "..")]
    public async Task Group_UnusualName_IsReachedByItsPathAndItsLink(string name, string segment)
    {
        string topic = $"names-{segment.Length}";
        await admin.CreateTopicAsync(topic);
        string url = $"{admin.Http.BaseAddress}v1/groups/{segment}";
        using StringContent body = new($$"""{"to":"earliest","topics":["{{topic}}"]}""");
        using HttpResponseMessage reset = await admin.Http.PostAsync(AsIs($"{url}/offsets:reset?force=true"), body);

        JsonNode listed = (await admin.GetAsync($"{admin.Cluster}/consumer-groups"))["data"]!.AsArray()
            .Single(group => (string?)group!["consumer_group_id"] == name)!;

        Assert.Equal(name, (string?)(await GetAsync(url))["group_id"]);
        Assert.Equal(name, (string?)(await GetAsync((string)listed["metadata"]!["self"]!))["consumer_group_id"]);
    }

    [Fact]
    public async Task ResetOffsets_UnknownGroupWithoutTopics_IsNotFound()
    {
        JsonNode error = await admin.PostAsync("/v1/groups/no%2Fgroup/offsets:reset", """{"to":"earliest"}""", 404);

        Assert.Contains("no/group", (string)error["message"]!, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(63)]
    [InlineData(254)]
    public async Task Record_DeepJsonAfterAByteOrderMark_IsWrittenAndRead(int depth)
    {
        await admin.CreateTopicAsync($"deep-{depth}");
        await admin.PostAsync($"{admin.Cluster}/topics/deep-{depth}/records", "\uFEFF" + RecordOfDepth(depth));

        string page = await admin.Http.GetStringAsync(
            new Uri($"/v1/topics/deep-{depth}/partitions/0/records", UriKind.Relative));

        Assert.Contains(new string('[', depth), page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Record_JsonBeyondTheDepthLimit_IsRejectedWithTheLimit()
    {
        await admin.CreateTopicAsync("too-deep");

        JsonNode error = await admin.PostAsync($"{admin.Cluster}/topics/too-deep/records", RecordOfDepth(255), 400);

        Assert.Contains("maximum depth of 256", (string)error["message"]!, StringComparison.Ordinal);
    }

    private static string RecordOfDepth(int depth) =>
        """{"value":{"type":"JSON","data":""" + new string('[', depth) + new string(']', depth) + "}}";

    private static Uri AsIs(string url) =>
        new(url, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });

    private async Task<JsonNode> GetAsync(string url) => JsonNode.Parse(await admin.Http.GetStringAsync(AsIs(url)))!;
}
