using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using KRaftSharp.Server.Admin.Budget;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The Kestrel configuration that the admin endpoint and the schema registry share.</summary>
internal static class KestrelSetup
{
    /// <param name="tlsOptions">Takes the items of a connection to an HTTPS listener.</param>
    public static WebApplicationBuilder NewBuilder(
        IReadOnlyList<AdminListener> listeners, int maxConnections, HttpBudget budget,
        Func<IDictionary<object, object?>, SslServerAuthenticationOptions> tlsOptions)
    {
        FairLimit connections = new(maxConnections, "connections");
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        // Kestrel's log messages are of no use to an operator.
        builder.Services.AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            foreach (AdminListener listener in listeners)
            {
                kestrel.Listen(listener.LocalEndPoint, listen => Configure(listen, listener.IsHttps));
            }
        });
        if (listeners.Any(static listener => listener.IsHttps))
        {
            builder.WebHost.UseKestrelHttpsConfiguration();
        }

        builder.Services.AddSingleton<IConnectionListenerFactory>(new AdminTransport(listeners));
        return builder;

        void Configure(ListenOptions listen, bool isHttps)
        {
            // Serve only HTTP/1. With HTTP/2, Kestrel cannot set a minimum data rate for one request, which the
            // streaming routes need. And each connection could carry many requests, which would evade the limit of
            // connections.
            listen.Protocols = HttpProtocols.Http1;
            listen.Use(next => async connection =>
            {
                using IDisposable? lease = connections.TryTake(AddressOf(connection));
                await (lease is null ? Task.CompletedTask : next(connection));
            });
            if (isHttps)
            {
                listen.UseHttps(new TlsHandshakeCallbackOptions
                {
                    OnConnection = context => new(tlsOptions(context.Connection.Items)),
                });
            }

            listen.Use(next => async connection =>
            {
                using MemoryLease memory = new(budget, new WorkKey(AddressOf(connection), "headers"));
                IDuplexPipe transport = connection.Transport;
                connection.Transport = new PartialInput(connection, memory);
                await next(connection);
                connection.Transport = transport;
            });
        }
    }

    private static IPAddress AddressOf(ConnectionContext connection) =>
        ((IPEndPoint)connection.RemoteEndPoint!).Address;
}
