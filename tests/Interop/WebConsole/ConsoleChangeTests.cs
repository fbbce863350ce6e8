using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>A change acts once, and does what its preview has said.</summary>
public sealed class ConsoleChangeTests(OneNodeConsole console) : IClassFixture<OneNodeConsole>
{
    private const string Repeats = "also those that it has acknowledged";

    [Fact]
    public async Task Produce_ResentByTheBrowserAfterAReset_IsStoredOnce()
    {
        Require.All(Installed.Chromium);
        await console.Cluster.AddTopicAsync("resent");
        using ResettingProxy proxy = new(console.Admin);
        await using ConsolePage page = await console.OpenAsync("topics/resent", proxy.Host);

        await page.BeginAsync("Produce", "Value", "once");
        await page.Page.Locator("dialog .primary").ClickAsync();
        await page.Page.Locator("dialog [role=alert], #toast:not(:empty)").First.WaitForAsync();

        Assert.Equal(2, proxy.Posts);
        Assert.Single(await console.Cluster.ReadAllAsync("resent"));
        await page.ShowsAsync("ignored the copy. The record may have been stored", "dialog");
        await page.Page.Locator("dialog .primary").ClickAsync();
        await page.Expect("dialog form").ToHaveCountAsync(0);
        Assert.Equal(2, (await console.Cluster.ReadAllAsync("resent")).Count);
    }

    [Fact]
    public async Task RequestId_OfADryRunOrMalformed_IsNotUsedUp()
    {
        string path = $"/v3/clusters/{console.Cluster.ClusterId}/topics";
        string id = $"{Guid.NewGuid()}";
        object topic = new { topic_name = "identified" };

        Assert.Contains("must be a UUID", await console.PostAsync(path, topic, "7"));
        Assert.StartsWith("20", await console.PostAsync($"{path}?dry_run=true", topic, id));
        Assert.StartsWith("201", await console.PostAsync(path, topic, id));
        Assert.Contains("50303", await console.PostAsync(path, topic, id));
    }

    [Fact]
    public async Task ShareGroup_ThatHasFinishedRecords_ShowsThatAResetRepeatsThem()
    {
        Require.All(Installed.Chromium);
        await console.Cluster.AddTopicAsync("jobs");
        for (int i = 0; i < 18; i++)
        {
            await console.Cluster.ProduceAsync("jobs", null, $"{i}");
        }

        await ToolAsync("configs alter group workers --set share.auto.offset.reset=earliest");
        await ToolAsync("consume jobs --share-group workers -n 18");
        await using ConsolePage page = await console.OpenAsync("groups/workers");

        await page.BeginAsync("Reset offsets");
        await page.ShowsAsync("forward by 0 and back by", "dialog");

        // The group may have finished a record after its start offset.
        await console.Cluster.ProduceAsync("jobs", null, "open");
        await page.FillAsync("Move to", "shift", "Shift by", "0");
        await page.Expect("dialog .primary").ToBeEnabledAsync(); // until then, the dialog shows the first preview
        await page.ShowsAsync(Repeats, "dialog");
        await page.Expect("dialog").Not.ToContainTextAsync("Nothing moves");
        await page.AuditAsync("reset of a share group");
        string plan = await ToolAsync("groups reset-offsets workers --to-current");
        Assert.Contains(Repeats, plan);
        Assert.DoesNotContain("Nothing moves", plan);
    }

    [Theory]
    [InlineData("Promote", "promoted")]
    [InlineData("Fail over", "failed")]
    public async Task Switch_MirrorGotATopicAfterThePreview_IsPreviewedAgain(string button, string name)
    {
        Require.All(Installed.Chromium);
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await source.AddTopicAsync($"{name}-a");
        await source.AddTopicAsync($"{name}-b");
        object mirror = new { name, source = source.BootstrapServers, topics = ".*-a", acls = false };
        Assert.StartsWith("200", await console.PostAsync("/v1/mirrors", mirror));
        await using ConsolePage page = await console.OpenAsync($"mirrors/{name}");
        await page.BeginAsync(button, button == "Promote" ? [] : [$"Type {name} to confirm", name]);
        await page.ShowsAsync("makes 1 topic writable", "dialog");

        Assert.StartsWith("200", await console.PostAsync($"/v1/mirrors/{name}:alter", new { topics = ".*-[ab]" }));
        await page.ShowsAsync("mirroring", $"tr[data-key='{name}-b']");

        await page.SubmitAsync("have changed since the preview. Nothing was changed", "dialog");
        await page.ShowsAsync("makes 2 topics writable", "dialog");
        await page.SubmitAsync("Made 2 topics writable");
    }

    [Theory]
    [InlineData("Delete", "swapped-delete")]
    [InlineData("Promote", "swapped-promote")]
    [InlineData("Change", "swapped-change")]
    public async Task Mirror_CreatedAgainWhileADialogIsOpen_IsLeftAlone(string button, string name)
    {
        Require.All(Installed.Chromium);
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        object mirror = new { name, source = source.BootstrapServers, topics = name, acls = false };
        await source.AddTopicAsync(name);
        Assert.StartsWith("200", await console.PostAsync("/v1/mirrors", mirror));
        Assert.StartsWith("200", await console.PostAsync($"/v1/mirrors/{name}:failover", new { }));
        await using ConsolePage page = await console.OpenAsync($"mirrors/{name}");
        await page.BeginAsync(button);
        if (button != "Change")
        {
            await page.Expect("dialog .primary").ToBeEnabledAsync();
        }

        await ToolAsync($"mirror delete {name}");
        await ToolAsync($"topics delete {name}");
        Assert.StartsWith("200", await console.PostAsync("/v1/mirrors", mirror));

        await page.ClickAsync(button == "Change" ? "Show the plan" : button);
        await page.ShowsAsync($"The mirror {name} was deleted and created again", "dialog");
    }

    private Task<string> ToolAsync(string arguments) => Shell.RunAsync(
        "sh", ["-c", $"dotnet \"$0\" {arguments} 2>&1", BuiltTool.Assembly], null, TimeSpan.FromMinutes(5),
        new Dictionary<string, string> { ["KRAFTSHARP_BOOTSTRAP"] = console.Cluster.BootstrapServers });
}
