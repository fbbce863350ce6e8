using KRaftSharp.Client.Security;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Admin;

namespace KRaftSharp.Tests.Integration.Tool;

[Trait("Category", "Slow")]
public sealed class ApplyTests(SecureFixture node) : IClassFixture<SecureFixture>
{
    [Fact]
    public async Task Apply_PlansExecutesAndMatchesItsExport()
    {
        const string first = """
            topics:
              - {name: orders, partitions: 1, configs: {retention.ms: 7d, min.cleanable.dirty.ratio: .40}}
              - {name: 007}
            acls:
              - {principal: 'User:shop', topic: [orders, '*'], operations: read}
            quotas:
              - {user: default, producer_byte_rate: 1MB, consumer_byte_rate: 2MB}
            """;
        const string second = """
            topics: [{name: orders, partitions: 2, configs: {retention.ms: 8d}}]
            acls: [{principal: 'User:shop', topic: orders, operations: read}]
            quotas: [{user: default, producer_byte_rate: 1MB}]
            """;

        ToolRun plan = await ApplyAsync(first, "--dry-run");
        Assert.Equal(3, plan.Code);
        Assert.Equal((0, plan.Output), Result(await ApplyAsync(first)));
        Assert.Equal((0, ""), Result(await ApplyAsync(first, "--dry-run")));
        Assert.Equal((0, ""), Result(await ApplyAsync((await RunAsync("export")).Output)));

        Assert.Equal(
            [
                "alter partitions: 1 -> 2",
                "alter retention.ms: 604800000 (7 days) -> 691200000 (8 days); "
                    + "min.cleanable.dirty.ratio: 0.4 -> default",
                "remove consumer_byte_rate: 2000000 (2 MB/s) -> default", "remove allow read on topic *",
            ],
            (await ApplyAsync(second)).Rows.Select(row => $"{row[0]} {row[3]}"));
        Assert.Equal((0, ""), Result(await ApplyAsync("topics: [{name: 007}]")));
        Assert.Equal("orders", Assert.Single((await RunAsync("acls list")).Rows)[4]);
    }

    [Theory]
    [InlineData("- {name: old, partitions: 1}", "line 3: topic 'old': partitions cannot be removed")]
    [InlineData("- {name: old, replication-factor: 2}", "line 3: topic 'old': another replication factor")]
    [InlineData("- name: old\n  configs:\n    retention.ms: 9d\n    retension.ms: 1", "line 6: topic 'old'")]
    [InlineData("- name: new\n  configs:\n    cleanup.policy: never", "line 5: topic 'new'")]
    [InlineData("- {name: a b}", "line 3: topic 'a b'")]
    [InlineData("quotas:\n- user: a\n  producer_byte_rate: 1\n  speed: 1", "line 6: quota 'user a'")]
    public async Task Apply_OneRefusedEntry_NamesItsLineAndChangesNothing(string entry, string expected)
    {
        await RunAsync("topics create old -p 2 --if-not-exists");

        ToolRun run = await ApplyAsync($"topics:\n- name: good\n{entry}");

        Assert.True(run.Code == 1 && run.Error.Contains(expected), run.Error);
        Assert.Equal(1, (await RunAsync("topics describe good")).Code);
    }

    [Theory]
    [InlineData("a", "{name: wide, partitions: 1}", 0, "keeps its 2 partitions")]
    [InlineData("b", "{name: wide, replication-factor: 2}", 1, "another replication factor")]
    [InlineData("c", "{name: wide, configs: {retension.ms: 1}}", 1, "line 2: topic 'wide'")]
    [InlineData("d", "{name: a b}", 1, "topic 'a b'")]
    public async Task Unattended_OneRefusedEntry_NamesItAndAppliesTheRest(
        string name, string entry, int code, string expected)
    {
        await RunAsync("topics create wide -p 2 --if-not-exists");
        string file = $"topics:\n- {entry}\n- name: rest-{name}";

        ToolRun run = await ApplyAsync(file, "--unattended --execute");

        Assert.True(run.Code == code && run.Error.Contains(expected), run.Error);
        await Wait.UntilAsync(async () => (await RunAsync($"topics describe rest-{name}")).Code == 0);
        Assert.Equal(code, (await ApplyAsync(file, "--unattended")).Code);
    }

    [Fact]
    public async Task ExportAndApply_WithoutRights_SayWhatTheyCannotRead()
    {
        SaslOptions user = await node.Cluster.Security.CreateUserAsync("guest");

        ToolRun export = await RunAsync("export", user), apply = await ApplyAsync("acls: []", user: user);

        Assert.Equal((1, "topics: []\n"), Result(export));
        Assert.Contains("skipped the acls", export.Error);
        Assert.True(apply.Code == 1 && apply.Error.Contains("line 1: the ACLs cannot be read"), apply.Error);
    }

    private static (int, string) Result(ToolRun run) => (run.Code, run.Output);

    private Task<ToolRun> RunAsync(string line, SaslOptions? user = null) =>
        SecureClusterTests.RunAsync(node.Cluster, line, user);

    private async Task<ToolRun> ApplyAsync(string yaml, string option = "--execute", SaslOptions? user = null)
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, yaml);
        ToolRun run = await RunAsync($"apply {file} {option}", user);
        File.Delete(file);
        return run;
    }
}
