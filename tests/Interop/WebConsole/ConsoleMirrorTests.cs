using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.WebConsole;

[Collection(ThreeNodesGroup.Name)]
public sealed class ConsoleMirrorTests(ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    private const string Own = "unclean.leader.election.enable";

    [FactNeeding(typeof(Installed), nameof(Installed.Chromium))]
    public async Task Mirror_CreatedInTheConsole_IsSwitchedAndDeletedThere()
    {
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await source.CreateTopicAsync("mirrored-a");
        await source.CreateTopicAsync("mirrored-b", configs: new Dictionary<string, string> { [Own] = "true" });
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

        await page.BeginAsync("Promote", "Topics, as a regular expression", ".*-a");
        await page.ShowsAsync("makes 1 topic writable", "dialog");
        await page.AuditAsync("promote mirror");
        await page.SubmitAsync("Made 1 topic writable");
        await page.ShowsAsync("writable", "tr[data-key='mirrored-a']");
        await page.AuditAsync("mirror");
        await page.GoAsync("mirrors");
        await page.ShowsAsync("1 mirroring 1 writable", "tr[data-key='old']");
        await page.AuditAsync("mirrors");

        await page.GoAsync("mirrors/old");
        await page.BeginAsync("Fail over", "Type old to confirm", "old");
        await page.ShowsAsync(Own, "dialog");
        await page.SubmitAsync("Made 1 topic writable");
        await page.BeginAsync("Delete");
        await page.SubmitAsync("No mirrors", "main");
    }
}
