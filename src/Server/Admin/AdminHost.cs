using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.Usage;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin;

/// <summary>The Kestrel web server of the admin endpoint, with its routes. <see cref="AdminServer"/> binds the
/// addresses, and creates this host at the first connection.</summary>
internal sealed class AdminHost : IAsyncDisposable
{
    private const int MaxConnections = 1024;

    private readonly WebApplication _app;
    private readonly EventHub _hub;

    public AdminHost(
        AdminServices services, IReadOnlyList<IMetricsSource> metrics,
        IReadOnlyList<AdminListener> listeners, AdminOptions options, NodeHistory history, ILogger logger)
    {
        AdminDispatcher dispatcher = new(
            services.Guard, services.Budget, services.Node.Config.NodeId, services.Node.Watching.Events,
            services.RequestIds.TryClaimAsync, logger);
        _hub = new EventHub(services);
        WebApplicationBuilder builder = KestrelSetup.NewBuilder(
            listeners, MaxConnections, services.Budget,
            items => AdminTls.CreateServerOptions(items, options, services.Logins));
        builder.Services.AddRoutingCore();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            // The cursor of a search has an offset for each partition.
            kestrel.Limits.MaxRequestLineSize = 256 * 1024;
            // Record streams have no total limit. Each route limits the size that it reads.
            kestrel.Limits.MaxRequestBodySize = null;
        });
        _app = builder.Build();
        _app.Use((http, next) =>
        {
            string target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            http.Request.Path = new PathString(AdminPath.Normalize(target));
            return next(http);
        });
        _app.UseRouting();
        IReadOnlyList<AdminRoute> routes = AdminRoutes.Of(services, _hub, metrics, history);
        foreach (IGrouping<string, AdminRoute> path in routes.GroupBy(route => route.Path))
        {
            foreach (AdminRoute route in path)
            {
                _app.MapMethods(path.Key, route.Methods, dispatcher.For(route));
            }

            // Ordered after all routes, so it matches only unsupported methods.
            string allowed = string.Join(", ", path.SelectMany(route => route.Methods));
            _app.Map(path.Key, http => AdminDispatcher.NotAllowedAsync(http, allowed, routes)).WithOrder(1);
        }

        _app.MapFallback("{*path}", http => AdminDispatcher.NotFoundAsync(http, routes));
    }

    public Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _hub.DisposeAsync();
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(1));
        await _app.StopAsync(timeout.Token);
        await _app.DisposeAsync();
    }
}
