using KRaftSharp.Broker.Config;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.Usage;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin;

/// <summary>The admin HTTP endpoint of a node. Binds at startup and starts the web server on the first
/// connection.</summary>
/// <remarks>The lazy start saves memory and startup time on a node that receives no HTTP request.</remarks>
internal sealed class AdminServer : IAsyncDisposable
{
    private readonly AdminOptions _options;
    private readonly AdminServices _services;
    private readonly ILogger _logger;
    private readonly IReadOnlyList<IMetricsSource> _metrics;
    private readonly List<AdminListener> _listeners = [];
    private readonly Lazy<Task<AdminHost>> _host;
    private readonly NodeHistory _history;
    private OtlpExport? _otlp;

    public AdminServer(AdminOptions options, AdminServices services, ILoggerFactory loggers)
    {
        _options = options;
        _services = services;
        _logger = loggers.CreateLogger("kraftsharp.admin");
        _metrics = NodeMetrics.Of(services);
        _history = new NodeHistory(services);
        _host = new Lazy<Task<AdminHost>>(StartHostAsync);
    }

    /// <summary>The addresses that were bound.</summary>
    public IReadOnlyList<string> Addresses => [.. _listeners.Select(listener => listener.Url)];

    /// <summary>Binds the addresses.</summary>
    /// <exception cref="NodeConfigException">An address cannot be bound, or the certificate cannot be read.</exception>
    public void Start()
    {
        foreach (AdminEndpoint endpoint in _options.Endpoints)
        {
            _listeners.Add(AdminListener.Bind(endpoint));
        }

        foreach (AdminListener listener in _listeners)
        {
            listener.Start(() => _host.Value, _services.Node.Conditions);
        }
    }

    /// <summary>Starts the history and the OTLP export. Call it once the node serves: some metrics do not exist before
    /// that.</summary>
    public void StartSampling()
    {
        if (_listeners.Count > 0)
        {
            _history.Start();
        }

        if (_options.OtlpEndpoint is { } collector)
        {
            (string, int) node = (_services.Node.ClusterId, _services.Node.Config.NodeId);
            _otlp = new OtlpExport(_metrics, collector, node, _services.Time, _services.Node.Conditions);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _history.Dispose();
        if (_otlp is not null)
        {
            await _otlp.DisposeAsync();
        }

        foreach (AdminListener listener in _listeners)
        {
            await listener.DisposeAsync();
        }

        if (_host.IsValueCreated && await _host.Value.ContinueWith(ended => ended, TaskScheduler.Default) is
            { IsCompletedSuccessfully: true } started)
        {
            await started.Result.DisposeAsync();
        }
    }

    private async Task<AdminHost> StartHostAsync()
    {
        AdminHost host = new(_services, _metrics, _listeners, _options, _history, _logger);
        await host.StartAsync();
        return host;
    }
}
