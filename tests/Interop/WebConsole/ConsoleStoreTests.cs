using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>The pages of tiered storage and of backups, on a node whose stores are folders.</summary>
public sealed class ConsoleStoreTests(DevNodes nodes) : IClassFixture<DevNodes>
{
    [Fact]
    public async Task Pages_StoresThatWorkOrAreGone_SayWhich()
    {
        Require.All(Installed.Chromium);
        await File.WriteAllTextAsync(nodes.PathOf("lines"), """
            remote.log.storage.system.enable=true
            kraftsharp.remote.storage.url=file://{data}/volume/tier
            remote.log.manager.task.interval.ms=500
            log.retention.check.interval.ms=500
            rlmm.config.remote.log.metadata.topic.num.partitions=1
            kraftsharp.admin.backup.urls={data}/backup,{data}/nowhere,ftp://user:secret@127.0.0.1
            """);
        Directory.CreateDirectory(nodes.PathOf("volume"));
        await nodes.DevAsync([.. nodes.Up, "--nodes", "1", "--config", nodes.PathOf("lines")]);
        await nodes.ToolAsync("topics", "create", "old", "-c", "remote.storage.enable=true");
        await nodes.ProduceAsync("old", ["key\tvalue"]);
        await nodes.ToolAsync("backup", "create", nodes.PathOf("backup"));
        using IPlaywright playwright = await Playwright.CreateAsync();
        await using IBrowser browser = await ConsoleFixture.LaunchAsync(playwright);

        await using ConsolePage page = await ConsoleFixture.OpenAsync(browser, nodes.AdminAddressOf(1), "backups");
        await page.ShowsAsync("Its topics1Restore points1", "section >> nth=0");
        await page.Expect("section .note.bad").ToHaveCountAsync(2);
        await page.Expect("main").Not.ToContainTextAsync("user:secret");
        await page.AuditWithPhoneAsync("backups");

        await page.GoAsync("topics/old/tiering");
        await page.ShowsAsync("volume/tierLocal retention7 d", ".facts");
        await page.ShowsAsync("A segment closes after 7 d or 1 GiB");
        await page.AuditAsync("tiering: nothing yet");

        await nodes.ToolAsync("topics", "alter", "old", "-c", "local.retention.ms=1000");
        await Wait.UntilAsync(() => !File.Exists(nodes.PathOf($"1/old-0/{0:D20}.log")));
        Directory.Move(nodes.PathOf("volume"), nodes.PathOf("unmounted"));
        await page.Page.GetByRole(AriaRole.Link, new() { Name = "Records" }).ClickAsync();
        await page.ShowsAsync("object store", "main .note");
        await page.AuditAsync("records: store down");
        await page.GoAsync("topics/old/tiering");
        await page.ShowsAsync("the store has a fault", ".toolbar .pill.bad");
        await page.AuditAsync("tiering: store down");
    }
}
