using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>A secure cluster of three nodes behind a load balancer, and Chromium. Node 1 also serves HTTPS, and knows a
/// backup in S3 if a local server for that is installed.</summary>
public sealed class DeployedConsole : IAsyncLifetime
{
    private readonly DevNodes _nodes = new();
    private IPlaywright? _playwright;
    private IBrowser? _browser;
    private StoreServer? _s3;

    internal RoundRobin Balancer { get; private set; } = null!;

    public string HttpsOrigin => $"https://127.0.0.1:{_nodes.SparePort}";

    public string BackupUrl => $"{_s3?.Url}/prod";

    public async ValueTask InitializeAsync()
    {
        if (Installed.Chromium is not null)
        {
            return;
        }

        await _nodes.InitializeAsync();
        _s3 = StoreServer.MissingS3 is null ? await StoreServer.StartS3Async() : null;
        await _nodes.DevAsync([.. _nodes.Up, "--secure"]);
        await File.AppendAllTextAsync(_nodes.PathOf("1.properties"), $"""

            kraftsharp.admin.listeners=http://{_nodes.AdminAddressOf(1)},{HttpsOrigin}
            kraftsharp.admin.backup.urls={(_s3 is null ? "" : $"{BackupUrl},{_s3.Url}-missing")}

            """);
        await _nodes.DevAsync("stop", "1");
        await RunAsync("dev", "start", "1", "--timeout", "300", "--data", _nodes.PathOf());
        Balancer = new([.. Enumerable.Range(1, LocalNodes.Count).Select(_nodes.AdminAddressOf)]);
        await Balancer.StartAsync();
        _playwright = await Playwright.CreateAsync();
        _browser = await ConsoleFixture.LaunchAsync(_playwright);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable? part in (IAsyncDisposable?[])[_browser, Balancer, _nodes, _s3])
        {
            if (part is not null)
            {
                await part.DisposeAsync();
            }
        }

        _playwright?.Dispose();
    }

    /// <summary>Runs the CLI as the administrator.</summary>
    public Task<string> ToolAsync(params string[] arguments) =>
        RunAsync([.. arguments, "--command-config", _nodes.PathOf("security", "admin.properties")]);

    /// <summary>Opens a page in a browser without cookies, and logs in.</summary>
    /// <param name="password">Null for that of the cluster's files.</param>
    internal async Task<ConsolePage> OpenAsync(
        string origin, string address, string user = "admin", string? password = null)
    {
        // Only the cluster's own CA has signed the certificate.
        ConsolePage page = await ConsoleFixture.OpenAsync(_browser!, new Uri(origin), address, trustsAnyone: true);
        password ??= (await File.ReadAllTextAsync(_nodes.PathOf("security", $"{user}.password"))).Trim();
        await page.FillAsync("User name", user, "Password", password);
        await page.ClickAsync("Log in");
        await page.ShowsAsync($"User:{user}", "#identity");
        return page;
    }

    private Task<string> RunAsync(params string[] arguments) => Shell.RunAsync(
        "dotnet", [BuiltTool.Assembly, .. arguments], timeout: TimeSpan.FromMinutes(5), environment: _s3?.Variables);
}
