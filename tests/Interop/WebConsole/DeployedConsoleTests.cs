using KRaftSharp.Tests.Interop.Clients;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>The console of a secure cluster: over HTTPS, behind a load balancer, and with a backup in S3.</summary>
[Trait("Category", "Long")]
public sealed class DeployedConsoleTests(DeployedConsole console) : IClassFixture<DeployedConsole>
{
    [Fact]
    public async Task Console_OverHttps_HasASecureCookieAndALiveStreamAndReportsAFailedLogout()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync(console.HttpsOrigin, "topics");
        await page.Expect("#health").ToHaveTextAsync("Green");
        Assert.True(Assert.Single(await page.Page.Context.CookiesAsync()) is { Secure: true, HttpOnly: true });
        await page.BeginAsync("Create topic", "Name", "over-https");
        await page.SubmitAsync("over-https", "h1");

        await page.Page.RouteAsync(
            "**/v1/session", route => route.Request.Method == "DELETE" ? route.AbortAsync() : route.ContinueAsync());
        await page.ClickAsync("Log out");

        await page.ShowsAsync("The logout failed, so you may still be logged in", "#toast");
        await page.Page.UnrouteAllAsync();
        await page.ClickAsync("Log out");
        await page.ShowsAsync("Log in", "h1");
    }

    [Fact]
    public async Task Console_EachRequestAtAnotherNode_KeepsItsSessionAndFinishesChanges()
    {
        Require.All(Installed.Chromium);
        console.Balancer.Unauthorized.Clear();
        await using ConsolePage page = await console.OpenAsync(console.Balancer.Origin, "topics");
        await page.BeginAsync("Create topic", "Name", "balanced");
        await page.SubmitAsync("balanced", "h1");
        await page.GoAsync("topics/balanced/configs?filter=segment.ms");
        await page.ClickAsync("Edit");
        await page.FillAsync("segment.ms", "2d");
        await page.ClickAsync("Save");
        await page.ShowsAsync("Saved segment.ms", "#toast");
        await page.GoAsync("events?filter=balanced");
        await page.ShowsAsync("to 172800000console User:admin");

        // The node that makes the change is not the one that has made its preview.
        await page.GoAsync("topics/balanced/partitions/0");
        await page.BeginAsync("Reassign", "Brokers, preferred leader first", "3, 2, 1");
        await page.SubmitAsync("Changed 1 partition");
        await page.GoAsync("balance");
        await page.BeginAsync("Switch on");
        await page.ShowsAsync("can start this plan", "dialog");
        await page.SubmitAsync("On. It checks every", "main");
        await page.BeginAsync("Switch off");
        await page.SubmitAsync("Off. Replicas move only on request", "main");
        await page.GoAsync("cluster/2/connections?filter=sasl_ssl");
        await page.ShowsAsync("User:node", "[aria-label=Connections]");
        await page.GoAsync("cluster");
        await page.ShowsAsync("Brokers online3 of 3", ".summary");
        Assert.Empty(console.Balancer.Unauthorized);
    }

    [Fact]
    public async Task Voter_RemovedOnTheClusterPage_IsAddedAgainFromItsRow()
    {
        Require.All(Installed.Chromium);
        await console.ToolAsync("features", "upgrade", "kraft.version=1");
        await using ConsolePage page = await console.OpenAsync(console.Balancer.Origin, "cluster");
        const string Quorum = "[aria-label=Quorum]";

        await page.Page.Locator($"{Quorum} tr:has-text('Follower') button").First.ClickAsync();
        await page.ShowsAsync("then has 2 voters, and stops if one fails", "dialog");
        await page.SubmitAsync("Removed voter");
        await page.BeginAsync("Add");
        await page.ShowsAsync("then has 3 voters, and survives the failure of 1", "dialog");
        await page.AuditAsync("add voter");
        await page.SubmitAsync("Added voter");

        await page.Expect(Quorum).Not.ToContainTextAsync("Observer");
    }

    [Theory]
    [InlineData("ann", false)]
    [InlineData("bea", true)]
    public async Task Password_GeneratedForTheOwnUser_StaysOnTheScreen(string user, bool isResponseLost)
    {
        Require.All(Installed.Chromium);
        await using (ConsolePage admin = await console.OpenAsync(console.HttpsOrigin, "security"))
        {
            await admin.BeginAsync("Create user", "Name", user, "Password", "first");
            await admin.SubmitAsync("need version 2.6.1", "body");
        }

        await using ConsolePage page = await console.OpenAsync(console.HttpsOrigin, "security", user, "first");
        await console.ToolAsync("acls", "add", "--principal", $"User:{user}", "--operation", "all", "--cluster");
        await page.Expect("#nav").ToContainTextAsync("Metadata log");
        await page.Page.RouteAsync($"**/v1/users/{user}", async route =>
        {
            var response = await route.FetchAsync();
            await (isResponseLost ? route.AbortAsync() : route.FulfillAsync(new() { Response = response }));
        });
        await page.Page.Locator($"tr[data-key={user}]").GetByText("Set password").ClickAsync();

        await page.SubmitAsync("Log in", "h1");

        await page.ShowsAsync(isResponseLost ? "unknown whether this password" : "This is your own user", "dialog");
        string password = await page.Page.Locator("dialog pre").First.InnerTextAsync();
        await using ConsolePage again = await console.OpenAsync(console.HttpsOrigin, "topics", user, password);
    }

    [Fact]
    public async Task Backups_InS3_ShowTheRestorePointAndTheMissingBucket()
    {
        Require.All(Installed.Chromium, StoreServer.MissingS3);
        await console.ToolAsync("topics", "create", "saved");
        await console.ToolAsync("backup", "create", console.BackupUrl, "--topics", "saved");

        await using ConsolePage page = await console.OpenAsync(console.HttpsOrigin, "backups");

        await page.ShowsAsync("Its topics1Restore points1", $"section:has-text('{console.BackupUrl}')");
        await page.Expect("section:has-text('-missing') .note.bad").ToHaveCountAsync(1);
        await page.Expect("main").Not.ToContainTextAsync("tiered-secret");
        await page.AuditAsync("backups in S3");
    }
}
