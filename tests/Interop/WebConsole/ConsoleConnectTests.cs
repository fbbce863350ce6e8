using System.Net;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Answers;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.WebConsole;

[Collection(ThreeNodesGroup.Name)]
public sealed class ConsoleConnectTests(ThreeNodes cluster, ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    [Fact]
    public async Task Group_OfConnect_ShowsWorkersAndNoLag()
    {
        Require.All(Installed.Chromium);
        string longest = "connect".PadRight(249, 'n');
        await console.CreateAsync(longest, ConsoleFixture.Orders(1));
        await console.CommitStartAsync("a-reader-beside-the-workers", longest);
        JoinGroupRequest join = new() { GroupId = "workers", ProtocolType = "connect", SessionTimeoutMs = 300_000 };
        join.Protocols.Add(new() { Name = "sessioned" });
        await Wait.UntilAsync(async () => (await Task.WhenAll(cluster.Bootstrap.Split(',').Select(async address =>
        {
            using ReplayConnection worker = await ReplayConnection.OpenAsync(IPEndPoint.Parse(address));
            return (int)(await ReplayStart.CallAsync(worker, join, 0))["generationId"]!;
        }))).Max() > 0);

        await using ConsolePage page = await console.OpenAsync("groups?filter=workers");
        await page.ShowsAsync("Kafka Connect workers");
        await page.Page.SetViewportSizeAsync(1280, 740);
        await page.GoAsync("groups");
        Assert.Empty(await page.CutTablesAsync());
        await page.Page.SetViewportSizeAsync(1024, 740);
        Assert.Empty(await page.CutTablesAsync());
        await page.GoAsync("groups/workers");
        await page.ShowsAsync("This group reads no topics");
        await page.ShowsAsync("replay-");
        await page.Expect("button:text('Reset offsets')").ToBeHiddenAsync();
    }
}
