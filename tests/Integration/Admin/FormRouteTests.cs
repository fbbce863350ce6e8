using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Units, the estimate of a config change, and the ages of a group.</summary>
public sealed class FormRouteTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    [Fact]
    public async Task Retention_SetWithUnitsAndShortened_IsShownInWordsAndEstimated()
    {
        string configs = $"{admin.Cluster}/topics/aging/configs";
        await admin.CreateTopicAsync("aging");
        await ProduceAsync("aging", TimeSpan.FromDays(3), TimeSpan.FromDays(2), TimeSpan.Zero);
        await admin.SendAsync(HttpMethod.Put, $"{configs}/retention.ms", """{"value":"30d"}""", 204);

        JsonNode loss = await EstimateAsync(configs, "retention.ms", "1d", 200);

        Assert.Equal(2, (int)loss["records"]!);
        Assert.True((long)loss["bytes"]! > 0);
        await EstimateAsync(configs, "retention.ms", "31d", 204);
        await EstimateAsync(configs, "retention.ms", "1 GB", 400);
        Assert.Equal(3, (int)(await EstimateAsync(configs, "cleanup.policy", "compact", 200))["records"]!);
        JsonNode config = await admin.GetAsync($"{configs}/retention.ms");
        Assert.Equal("2592000000 30 days", $"{config["value"]} {config["in_words"]}");
        Assert.Equal("30 days", $"{(await admin.GetAsync("/v1/lists/topics?name=aging"))["items"]![0]!["retention"]}");
    }

    [Fact]
    public async Task DefaultRetention_Shortened_NamesTheTopicsThatInheritIt()
    {
        await admin.CreateTopicAsync("heir");
        await ProduceAsync("heir", TimeSpan.FromDays(3));

        JsonNode loss = await EstimateAsync($"{admin.Cluster}/broker-configs", "log.retention.ms", "1h", 200);

        Assert.Contains(loss["sentences"]!.AsArray(), text => $"{text}".Contains("heir", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Ages_OffsetBeforeOldRecords_ComeFromTheFirstUnreadOne()
    {
        await admin.CreateTopicAsync("waiting");
        await ProduceAsync("waiting", TimeSpan.FromHours(9), TimeSpan.FromHours(5), TimeSpan.Zero);
        await admin.PostAsync("/v1/groups/late/offsets:reset", """{"to":"offset","value":1,"topics":["waiting"]}""");

        JsonNode ages = await admin.GetAsync("/v1/groups/late/ages");

        Assert.Equal(5, TimeSpan.FromMilliseconds((long)ages["lag_age_ms"]!).Hours);
        Assert.Equal(0, TimeSpan.FromMilliseconds((long)ages["last_commit_age_ms"]!).Hours);
        await admin.PostAsync("/v1/groups/late/offsets:reset", """{"to":"latest"}""");
        Assert.Null((await admin.GetAsync("/v1/groups/late/ages"))["lag_age_ms"]);
    }

    private Task<JsonNode> EstimateAsync(string configs, string name, string value, int status) => admin.PostAsync(
        $"{configs}:alter?dry_run=true&estimate=true", $$"""{"data":[{"name":"{{name}}","value":"{{value}}"}]}""",
        status);

    private async Task ProduceAsync(string topic, params TimeSpan[] ages)
    {
        foreach (TimeSpan age in ages)
        {
            await admin.PostAsync(
                $"{admin.Cluster}/topics/{topic}/records",
                $$"""{"value":{"type":"STRING","data":"v"},"timestamp":"{{DateTimeOffset.UtcNow - age:O}}"}""");
        }
    }
}
