using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Tests.Integration.Admin;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Takes each harmful change to the tool, to <c>apply</c> and to the routes.</summary>
[Trait("Category", "Slow")]
public sealed class ChangeGuardTests(SecureFixture node) : IClassFixture<SecureFixture>
{
    private const string Offsets = "__consumer_offsets";
    private const string Protection = "kraftsharp.deletion.protection";

    [Fact]
    public async Task InternalTopic_AtEveryDoor_NeedsConsent()
    {
        const string Loss = "All groups lose their committed offsets";
        using HttpClient http = node.Connect(node.Cluster.Security.Admin);
        await SucceedAsync("groups reset-offsets billing classified --to-earliest --execute");

        await RefuseAsync(Loss, RunAsync($"topics alter {Offsets} --partitions 99"));
        await RefuseAsync(Loss, RunAsync($"topics alter {Offsets} -c cleanup.policy=delete"));
        await RefuseAsync(Loss, RunAsync($"topics delete {Offsets}"));
        await RefuseAsync(Loss, ApplyAsync($"topics: [{{name: {Offsets}, partitions: 99}}]"));
        foreach (string line in (string[])
        [
            $"PATCH ~/topics/{Offsets} {{'partitions_count':99}}", $"DELETE ~/topics/{Offsets}",
            $"DELETE ~/topics/{Offsets}/configs/cleanup.policy",
        ])
        {
            Assert.Contains(Loss, await node.ExpectAsync(409, http, line));
        }

        await node.ExpectAsync(204, http, $"DELETE ~/topics/{Offsets}?force=true&dry_run=true");
        Assert.Contains("unless you add --yes", (await SucceedAsync($"topics alter {Offsets} -p 99 --dry-run")).Error);
        Assert.Single((await SucceedAsync("groups reset-offsets billing --to-current")).Rows);
    }

    [Fact]
    public async Task Validation_ForAUserWhoMayNotReadTheTopic_TriesNoRecord()
    {
        const string Line = "topics alter classified -c confluent.value.schema.validation=true --dry-run";
        SaslOptions keeper = await node.Cluster.Security.CreateUserAsync("keeper");
        await node.AllowAsync("keeper", AclOperation.AlterConfigs, "classified");
        await node.AllowAsync("keeper", AclOperation.Describe, "classified");

        ToolRun run = await RunAsync(Line, keeper);
        await SucceedAsync("acls remove --principal User:keeper --execute");

        Assert.Contains("needs the permission READ", run.Error);
        Assert.DoesNotContain("offset", run.Error);
        Assert.Contains("such as offset 0", (await SucceedAsync(Line)).Error);
    }

    [Fact]
    public async Task OwnRights_AtEveryDoor_NeedConsent()
    {
        const string Harm = "This locks you out: User:ci loses ALTER on the cluster";
        const string Own = "{principal: 'User:ci', cluster: true, operations: all}";
        SaslOptions ci = await node.Cluster.Security.CreateUserAsync("ci");
        await node.AllowAsync("ci", AclOperation.All);
        await node.AllowAsync("ci", AclOperation.All, "*");
        using HttpClient http = node.Connect(ci);

        await RefuseAsync(Harm, RunAsync("acls remove --principal User:ci --cluster --execute", ci));
        await RefuseAsync(Harm, RunAsync("acls add --principal User:* --cluster --operation alter --deny", ci));
        await RefuseAsync("your own user", RunAsync("users delete ci", ci));
        await RefuseAsync(Harm, ApplyAsync("acls: []", user: ci));
        await RefuseAsync("DESCRIBE on Topic 'new'", ApplyAsync($"topics: [{{name: new}}]\nacls: [{Own}]", user: ci));
        Assert.Contains(Harm, await node.ExpectAsync(
            409, http, "DELETE ~/acls?resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY"));
        Assert.Contains(Harm, await node.ExpectAsync(
            409, http, "POST /v1/acls {'principal':'User:ci','resources':[{'type':'CLUSTER','name':'kafka-cluster'}],"
            + "'operations':['ALL'],'permission':'DENY'}"));
        await node.ExpectAsync(409, http, "DELETE /v1/users/ci");
        Assert.Contains("every ACL of the cluster, 2 in all", (await SucceedAsync("acls remove")).Error);

        Assert.Equal(0, (await ApplyAsync("acls: []", "--execute --yes", ci)).Code);
        Assert.Empty((await SucceedAsync("acls list")).Rows);
    }

    [Fact]
    public async Task ProtectedTopic_AtEveryDoor_StaysUntilTheKeyIsRemoved()
    {
        using HttpClient http = node.Connect(node.Cluster.Security.Admin);
        await SucceedAsync("topics create ledger");
        Assert.DoesNotContain(Protection, (await SucceedAsync("configs describe topic ledger --all")).Output);
        await node.ExpectAsync(204, http, $"PUT ~/topics/ledger/configs/{Protection} {{'value':'true'}}");

        await RefuseAsync($"--delete-config {Protection}", RunAsync("topics delete ledger --yes"));
        await RefuseAsync($"--delete-config {Protection}", RunAsync("topics delete ledger --dry-run"));
        await node.ExpectAsync(403, http, "DELETE ~/topics/ledger?force=true");
        await node.ExpectAsync(403, http, "DELETE ~/topics/ledger?dry_run=true");
        await RefuseAsync("loses its protection", ApplyAsync("topics: [{name: ledger}]"));
        Assert.Contains($"{Protection}: true", (await SucceedAsync("export")).Output);

        Assert.Equal(0, (await ApplyAsync($"topics: [{{name: ledger, configs: {{{Protection}: false}}}}]")).Code);
        await SucceedAsync("topics delete ledger");
    }

    [Fact]
    public async Task ValidatedTopic_InAFileWithoutItsSetting_NeedsConsent()
    {
        const string Key = "kraftsharp.schema.validation";
        await SucceedAsync($"topics create checked -c {Key}=payload");

        await RefuseAsync("loses its schema validation", ApplyAsync("topics: [{name: checked}]"));

        Assert.Equal(0, (await ApplyAsync($"topics: [{{name: checked, configs: {{{Key}: id}}}}]")).Code);
        ToolRun off = await SucceedAsync("topics alter checked -c confluent.value.schema.validation=false");
        Assert.Contains("has no effect", off.Error);
        await SucceedAsync("topics delete checked");
    }

    [Theory]
    [InlineData("confluent.key.schema.validation=false", "kraftsharp.schema.validation: payload", 0)]
    [InlineData("confluent.key.schema.validation=true", "kraftsharp.schema.validation: payload", 1)]
    [InlineData("confluent.value.schema.validation=true", "confluent.value.schema.validation: false", 0)]
    public async Task ValidatedTopic_InAFileWithoutOneSetting_NeedsConsentOnlyIfThatMatters(
        string stored, string stated, int code)
    {
        string name = $"checked-{Guid.NewGuid():N}";
        await SucceedAsync($"topics create {name} -c kraftsharp.schema.validation=payload -c {stored}");

        Assert.Equal(code, (await ApplyAsync($"topics: [{{name: {name}, configs: {{{stated}}}}}]")).Code);

        await SucceedAsync($"topics delete {name}");
    }

    [Theory]
    [InlineData("--to-latest", """{"to":"latest"}""", true)]
    [InlineData("quiet --to-latest", """{"to":"latest","topics":["quiet"]}""", false)]
    [InlineData("quiet:0 --to-latest", """{"to":"latest","partitions":[0]}""", false)]
    [InlineData("--shift-by 1", """{"to":"shift","value":1}""", false)]
    public async Task Reset_PartitionsWithoutAnOffset_WarnsIfItLeavesThemOutUnasked(string how, string body, bool warns)
    {
        const string Warning = "leaves out 2 partitions of 'quiet'";
        using HttpClient http = node.Connect(node.Cluster.Security.Admin);
        await SucceedAsync("topics create quiet --partitions 3 --if-not-exists");
        await SucceedAsync("groups reset-offsets sparse quiet:0 --to-earliest --execute");

        ToolRun run = await SucceedAsync($"groups reset-offsets sparse {how}");
        using StringContent content = new(body);
        using HttpResponseMessage response =
            (await http.PostAsync("/v1/groups/sparse/offsets:reset?dry_run=true", content)).EnsureSuccessStatusCode();

        Assert.Equal((warns, warns), (run.Error.Contains(Warning), response.Headers.ToString().Contains(Warning)));
    }

    [Fact]
    public async Task TopicsDelete_DryRun_CountsAndKeepsTheRecords()
    {
        ToolRun run = await RunAsync("topics delete classified clasified --dry-run");

        Assert.Equal((1, "topic classified could be deleted\n"), (run.Code, run.Output));
        Assert.Contains("'classified' and its 1 record.", run.Error);
        Assert.Contains("did you mean 'classified'?", run.Error);
        await SucceedAsync("topics describe classified");
    }

    [Theory]
    [InlineData("POST", "~/topics", """{"topic_name":"__share_group_state"}""", "is an internal topic")]
    [InlineData("DELETE", "~/topics/classified", "", "'classified' and its 1 record.")]
    [InlineData("POST", "/v1/quotas:alter", """{"entity":{"user":"é*"},"values":{"request_percentage":1}}""", "u00e9")]
    [InlineData("PUT", "~/broker-configs/retention.bytes", """{"value":"9"}""", "mean 'log.retention.bytes'?")]
    [InlineData("DELETE", "~/topics/classified/configs/segment.ms", "", "Nothing to reset")]
    [InlineData("DELETE", "/v1/topics/classified/records", "", "deletes up to 1 record")]
    public async Task Route_WithAnUnexpectedEffect_WarnsInAHeader(string method, string path, string body, string text)
    {
        using HttpClient http = node.Connect(node.Cluster.Security.Admin);
        using HttpRequestMessage request =
            new(new HttpMethod(method), $"{path.Replace("~", $"/v3/clusters/{node.Cluster.ClusterId}")}?dry_run=true");
        request.Content = new StringContent(body);

        using HttpResponseMessage response = (await http.SendAsync(request)).EnsureSuccessStatusCode();

        // For a minute after a write, another header names the writer.
        var warnings = response.Headers.GetValues("KRaftSharp-Warning").Where(one => !one.Contains("just wrote"));
        Assert.Contains(text, Assert.Single(warnings));
    }

    private static async Task RefuseAsync(string words, Task<ToolRun> running)
    {
        ToolRun run = await running;
        Assert.True(run.Code == 1 && run.Error.Contains(words, StringComparison.Ordinal), run.Error);
    }

    private Task<ToolRun> RunAsync(string line, SaslOptions? user = null) =>
        SecureClusterTests.RunAsync(node.Cluster, line, user);

    private async Task<ToolRun> SucceedAsync(string line)
    {
        ToolRun run = await RunAsync(line);
        Assert.True(run.Code == 0, $"{line}: {run.Error}");
        return run;
    }

    private async Task<ToolRun> ApplyAsync(string yaml, string options = "--execute", SaslOptions? user = null)
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, yaml);
        ToolRun run = await RunAsync($"apply {file} {options}", user);
        File.Delete(file);
        return run;
    }
}
