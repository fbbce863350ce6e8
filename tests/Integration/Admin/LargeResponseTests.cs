using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Responses that are built or sent in parts.</summary>
public sealed class LargeResponseTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    [Fact]
    public async Task ConfigsOfAllTopics_InPages_AreCompleteAndInOrder()
    {
        // In a key, a slash follows the name, so "c" comes after "c-1".
        string[] names = ["c", .. Enumerable.Range(0, 40).Select(i => $"c-{i}")];
        await Task.WhenAll(names.Select(name => admin.CreateTopicAsync(name)));
        int each = (await admin.GetAsync($"{admin.Cluster}/topics/c/configs"))["data"]!.AsArray().Count;
        List<string> keys = [];

        for (string? next = $"{admin.Cluster}/topics/-/configs?page_size={(33 * each) + 1}"; next is not null;)
        {
            JsonNode page = await admin.GetAsync(next);
            keys.AddRange(page["data"]!.AsArray().Select(one => $"{one!["topic_name"]}/{one["name"]}"));
            next = (string?)page["metadata"]!["next"] is { } link ? new Uri(link).PathAndQuery : null;
        }

        Assert.Equal(keys.Distinct().Order(StringComparer.Ordinal), keys);
        Assert.Equal(names.Length * each, keys.Count(key => names.Contains(key.Split('/')[0])));
    }

    [Theory]
    [InlineData("empty", "", 0, "text")]
    [InlineData("wide", "aü\"€\U0001F600<", 5000, "text")]
    [InlineData("control", "ab\u0001", 20_000, "base64")]
    public async Task Strings_OfManySegments_ArriveWholeInPagesAndSearches(
        string topic, string part, int count, string format)
    {
        string text = string.Concat(Enumerable.Repeat(part, count));
        string base64 = Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
        await admin.CreateTopicAsync(topic);
        await admin.PostAsync(
            $"{admin.Cluster}/topics/{topic}/records", $$$"""{"value":{"type":"BINARY","data":"{{{base64}}}"}}""");

        JsonNode page = await admin.GetAsync($"/v1/topics/{topic}/partitions/0/records?offset=0");
        string lines = await admin.Http.GetStringAsync($"/v1/topics/{topic}/search");

        JsonNode hit = JsonNode.Parse(lines.Split('\n').Single(line => line.Contains("\"record\"")))!;
        Assert.All(
            [page["records"]![0]!["value"]!, hit["value"]!],
            value => Assert.Equal(
                (format, format == "text" ? text : base64), ((string?)value["format"], (string?)value["text"])));
    }

    [Fact]
    public async Task Schema_LargerThanTheBuffers_IsServedToManyClientsAtOnce()
    {
        string schema = $$"""{"type":"record","name":"R","doc":"{{new string('x', 500_000)}}","fields":[]}""";
        using StringContent body = new(JsonSerializer.Serialize(new { schema }), Encoding.UTF8, "application/json");
        using var registered = await admin.Http.PostAsync("/v1/schema-registry/subjects/long/versions", body);
        JsonNode id = JsonNode.Parse(await registered.Content.ReadAsStringAsync())!["id"]!;

        JsonNode[] responses =
            await Task.WhenAll(new int[50].Select(_ => admin.GetAsync($"/v1/schema-registry/schemas/ids/{id}")));

        Assert.All(responses, response => Assert.Equal(schema, (string?)response["schema"]));
        Assert.Contains("requests_total{limit=\"memory\"} 0\n", await admin.Http.GetStringAsync("/metrics"));
    }
}
