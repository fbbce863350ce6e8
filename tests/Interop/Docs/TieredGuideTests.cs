using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.WebConsole;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Follows docs/operate/tiered-storage.md on three processes with a folder as their store.</summary>
public sealed class TieredGuideTests(TieredGuideNodes cluster) : IClassFixture<TieredGuideNodes>
{
    [Fact]
    public async Task FiveCommands_FromNothing_GiveATopicThatIsReadFromTheStore()
    {
        string[] lines = TieredGuideNodes.Lines;
        Assert.Equal(5, lines.Count(line => line.StartsWith('$')));
        Assert.EndsWith($"{lines[^1]}\n", cluster.Output, StringComparison.Ordinal);

        await UntilRemoteAsync("history");

        Assert.Equal(lines[^1], (await cluster.RunAsync(lines[^2])).Trim());
    }

    [Fact]
    public async Task Metrics_OfATieredNode_PassPromtool()
    {
        Require.All(Installed.Prometheus);
        using HttpClient http = new();
        string text = await http.GetStringAsync(new Uri($"http://{cluster.AdminAddressOf(1)}/metrics"));

        Assert.Contains("kafka_server_brokertopicmetrics_remotecopylagbytes ", text, StringComparison.Ordinal);
        await Shell.RunAsync("promtool", ["check", "metrics"], text);
    }

    [Fact]
    public async Task Console_Switch_TurnsTieringOnAndOffInBothWays()
    {
        Require.All(Installed.Chromium);
        await cluster.CreateTopicAsync("switched");
        await cluster.ProduceAsync("switched", Enumerable.Range(0, 60).Select(i => $"{i}\t{i}"));
        using IPlaywright playwright = await Playwright.CreateAsync();
        await using IBrowser browser = await ConsoleFixture.LaunchAsync(playwright);
        await using ConsolePage page =
            await ConsoleFixture.OpenAsync(browser, cluster.AdminAddressOf(1), "topics/switched/tiering");

        await page.BeginAsync("Switch on", "Keep on the disks for", "1s");
        await page.AuditAsync("tiering: switch on");
        await page.SubmitAsync("switched is tiered");
        await UntilRemoteAsync("switched");
        await page.ShowsAsync("B remote", "main");
        await page.Expect("tbody tr").ToHaveCountAsync(6);
        await page.AuditAsync("tiering: on");
        await page.ClickAsync("Switch off");
        await page.AuditAsync("tiering: two ways");
        await page.BeginAsync("Keep the remote records");
        await page.SubmitAsync("Read-only", "main");
        await page.BeginAsync("Delete the remote records", "Type switched to confirm", "switched");
        await page.ShowsAsync("This deletes up to 60 records", "dialog");
        await page.AuditAsync("tiering: delete");
        await page.SubmitAsync("switched is no longer tiered");
        await page.ShowsAsync("TieringOff", "main");
    }

    // The records have left every disk, and the store has some.
    private Task UntilRemoteAsync(string topic) => Wait.UntilAsync(() =>
        Enumerable.Range(1, LocalNodes.Count)
            .SelectMany(node => Directory.GetDirectories(cluster.PathOf($"{node}"), $"{topic}-*"))
            .SelectMany(folder => new DirectoryInfo(folder).GetFiles("*.log"))
            .All(file => !file.Exists || file.Length == 0)
        && Directory.GetDirectories(cluster.PathOf("tier"), $"{topic}-*").Length == 1);
}
