using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.WebConsole;

[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Long")]
public sealed class ConsoleMirrorTests(ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    private const string Own = "unclean.leader.election.enable";

    [Fact]
    public async Task Mirror_CreatedInTheConsole_IsSwitchedAndDeletedThere()
    {
        Require.All(Installed.Chromium);
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await source.CreateTopicAsync("mirrored-a");
        await source.CreateTopicAsync("mirrored-b", configs: new Dictionary<string, string> { [Own] = "true" });
        await source.ProduceAsync("mirrored-a", "key", "value");
        await using ConsolePage page = await console.OpenAsync("mirrors");

        await page.BeginAsync("Create mirror", "Name", "old", "Brokers of the source", "no-port");
        await page.Page.GetByText("Show the plan").ClickAsync();
        await page.ShowsAsync("no-port", "dialog [role=status]");
        await page.AuditAsync("create mirror");
        await page.FillAsync("Brokers of the source", source.BootstrapServers);
        await page.Page.GetByText("Show the plan").ClickAsync();
        await page.ShowsAsync($"left out: topic mirrored-b: {Own}", "dialog");
        await page.AuditAsync("mirror plan");
        await page.SubmitAsync("Created mirror old with 2 topics");
        await page.ShowsAsync("mirroring", "tr[data-key='mirrored-b']");
        await VisitOtherPagesAsync(page);

        await page.BeginAsync("Change", "Topics, as a regular expression", "mirrored-.*");
        await page.Page.GetByText("Show the plan").ClickAsync();
        await page.SubmitAsync("Topicsmirrored-.*", ".facts");

        await page.BeginAsync("Promote", "Topics, as a regular expression", ".*-a");
        await page.ShowsAsync("makes 1 topic writable", "dialog");
        await page.AuditAsync("promote mirror");
        await page.SubmitAsync("Made 1 topic writable");
        await page.ShowsAsync("writable", "tr[data-key='mirrored-a']");
        await page.AuditWithPhoneAsync("mirror");
        await page.GoAsync("mirrors");
        await page.ShowsAsync("1 mirroring 1 writable", "tr[data-key='old']");
        await page.AuditAsync("mirrors");

        await page.GoAsync("mirrors/old");
        await page.BeginAsync("Fail over", "Type old to confirm", "old");
        await page.ShowsAsync(Own, "dialog");
        await page.SubmitAsync("Made 1 topic writable");
        await page.BeginAsync("Delete");
        await page.SubmitAsync("No mirrors", "main");
        await page.GoAsync("mirrors/old");
        await page.ShowsAsync("There is no mirror 'old'");
        await page.Expect("main button").ToHaveCountAsync(0);
    }

    private async Task VisitOtherPagesAsync(ConsolePage page)
    {
        await page.GoAsync("cluster");
        await page.ShowsAsync("Mirror old was created", ".log");
        await page.GoAsync("metadata?filter=mirror");
        await page.ShowsAsync("Mirror old: topic mirrored-a is a read-only copy", ".log");
        await page.Expect("summary:has-text('[hidden]')").ToHaveCountAsync(0);
        await page.AuditAsync("mirror in the metadata log");

        await page.GoAsync("topics/mirrored-a");
        await page.ShowsAsync("is a read-only copy that mirror 'old' writes");
        await page.Expect(".heading.top button").ToHaveTextAsync(["Delete"]);
        await page.AuditAsync("mirrored topic");
        Assert.Contains("read-only copy", await page.Page.EvaluateAsync<string>("""
            async () => (await fetch('/v1/topics/mirrored-a/records?dry_run=true',
              { method: 'DELETE', headers: { 'content-type': 'application/json' } })).text()
            """));

        await console.CommitStartAsync("mirrored-readers", "mirrored-a");
        await page.Page.GetByText("Open the mirror").ClickAsync();
        await page.ShowsAsync("s ago", ".facts");
        await page.Expect("[aria-label=Groups] td:first-child").ToHaveTextAsync(["mirrored-readers"]);
        await page.ShowsAsync("Now0", ".chart .legend >> nth=0");

        // A real source counts as unreachable only after 15 seconds.
        await page.Page.RouteAsync("**/v1/mirrors/old", route => route.FulfillAsync(new()
        {
            Body = """
                {"source":"a:9092","source_cluster_id":"A","warnings":[],"topics":[{"topic":"t","state":"unreachable",
                "lag":-1,"lost":0,"silent_ms":28000,"reason":"Cannot reach the source at a:9092: Connection refused"}]}
                """,
        }));
        await page.ShowsAsync("28 s ago", ".facts .bad");
        await page.ShowsAsync("t: Cannot reach the source", ".narrow");
        await page.AuditWithPhoneAsync("mirror without its source");
        await page.Page.UnrouteAllAsync();
        await page.ShowsAsync("mirroring", "tr[data-key='mirrored-b']");
    }
}
