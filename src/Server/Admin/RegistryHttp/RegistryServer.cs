using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.SchemaRegistry;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>The listeners of the schema registry. The first connection starts the web server.</summary>
internal sealed class RegistryServer(NodeConfig config, RegistryEndpoint endpoint, ILogger logger) : IAsyncDisposable
{
    private readonly List<AdminListener> _listeners = [];
    private Lazy<Task>? _started;
    private RegistryHost? _host;

    /// <exception cref="NodeConfigException">An address is invalid, or a required one cannot be bound.</exception>
    public void Start(ConditionBoard conditions)
    {
        Bind(OwnConfigs.RegistryListeners);
        Bind(OwnConfigs.RegistryOptionalListeners);
        _started = new Lazy<Task>(() => (_host = new RegistryHost(_listeners, endpoint)).StartAsync());
        foreach (AdminListener listener in _listeners)
        {
            listener.Start(() => _started.Value, conditions);
            RegistryLogMessages.Listening(logger, listener.Url);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (AdminListener listener in _listeners)
        {
            await listener.DisposeAsync();
        }

        if (_host is not null)
        {
            await _host.DisposeAsync();
        }
    }

    private void Bind(string key)
    {
        foreach (AdminEndpoint address in AdminEndpoint.AllOf(config, key))
        {
            string url = address.ToString();
            try
            {
                _listeners.Add(AdminListener.Bind(address));
            }
            catch (NodeConfigException error)
                when (key != OwnConfigs.RegistryListeners && error.InnerException is { } cause)
            {
                RegistryLogMessages.NotListening(logger, url, cause.Message);
            }
        }
    }
}
