using System.Net;
using System.Net.Sockets;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>One node in this process, and Chromium.</summary>
public sealed class OneNodeConsole : IAsyncLifetime
{
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public KafkaTestCluster Cluster { get; private set; } = null!;

    public IPEndPoint Admin { get; } = FreeAddress();

    public async ValueTask InitializeAsync()
    {
        Cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = $"http://{Admin}" },
        });
        if (Installed.Chromium is null)
        {
            _playwright = await Playwright.CreateAsync();
            _browser = await ConsoleFixture.LaunchAsync(_playwright);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }

        _playwright?.Dispose();
        await Cluster.DisposeAsync();
    }

    internal Task<ConsolePage> OpenAsync(string address, string? host = null) =>
        ConsoleFixture.OpenAsync(_browser!, host ?? $"{Admin}", address);

    /// <summary>Returns the status and the body of the response.</summary>
    public async Task<string> PostAsync(string path, object body, string? requestId = null)
    {
        using HttpClient http = new();
        if (requestId is not null)
        {
            http.DefaultRequestHeaders.Add("KRaftSharp-Request-Id", requestId);
        }

        using HttpResponseMessage response = await http.PostAsJsonAsync($"http://{Admin}{path}", body);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    private static IPEndPoint FreeAddress()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return (IPEndPoint)listener.LocalEndpoint;
    }
}
