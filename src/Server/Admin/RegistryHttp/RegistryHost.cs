using KRaftSharp.Server.Admin.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>The Kestrel server of the schema registry.</summary>
internal sealed class RegistryHost : IAsyncDisposable
{
    private const int MaxConnections = 4096;

    private readonly WebApplication _app;

    public RegistryHost(List<AdminListener> listeners, RegistryEndpoint endpoint)
    {
        _app = KestrelSetup.NewBuilder(listeners, MaxConnections, endpoint.Budget, endpoint.TlsOptions).Build();
        _app.Run(endpoint.ServeAsync);
    }

    public Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(1));
        await _app.StopAsync(timeout.Token);
        await _app.DisposeAsync();
    }
}
