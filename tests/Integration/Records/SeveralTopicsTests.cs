using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary><c>topics alter</c> with several names.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class SeveralTopicsTests(RecordsNode node)
{
    [Fact]
    public async Task Alter_SeveralTopics_ReportsEachByItsOwnState()
    {
        await node.DoAsync("topics create billing.set -c retention.ms=30d");
        await node.DoAsync("topics create billing.unset");

        ToolRun run = await node.DoAsync("topics alter billing.set billing.unset -c retention.ms=30d --output json");

        Assert.Equal([false, true], run.Json.EnumerateArray().Select(one => one.GetProperty("changed").GetBoolean()));
        Assert.Contains("Topic 'billing.set': Nothing to set", run.Error);
        Assert.Contains("2592000000", (await node.DoAsync("topics describe billing.unset --output json")).Output);
    }

    [Theory]
    [InlineData("narrow", "absent", 1, "'absent' does not exist")]
    [InlineData("slim", "slim-wide", 3, "partitions cannot be removed")]
    [InlineData("thin", "thin-wide", 4, "nothing was changed: topic 'thin-wide'")]
    [InlineData("lean", "lean*", 2, "These match: lean lean-wide")]
    public async Task Alter_OneTopicFailsItsCheck_ChangesNone(string first, string other, int count, string text)
    {
        await node.DoAsync($"topics create {first} -p 1");
        await node.DoAsync($"topics create {first}-wide -p 4");

        ToolRun run = await node.RunAsync($"topics alter {first} {other} -p {count} -c retention.ms=30d");

        Assert.Equal(1, run.Code);
        Assert.Contains(text, run.Error);
        Assert.DoesNotContain("2592000000", (await node.DoAsync($"topics describe {first} --output json")).Output);
    }
}
