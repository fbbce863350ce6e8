using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Security.Tls;

/// <summary>Reloads key stores and trust stores when their files or dynamic configs (KIP-226) change. An invalid store
/// never replaces a working one. Thread-safe.</summary>
internal sealed partial class StoreRenewal(IReadOnlyCollection<ListenerTls> listeners, int nodeId, ILogger logger)
    : IMetadataSubscriber
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<IRenewedTls> _others = [];
    private readonly Dictionary<IRenewedTls, string> _errors = [];
    private volatile IReadOnlyDictionary<string, string> _dynamic = new Dictionary<string, string>();

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.ChangedConfigs.Contains(ConfigResource.Broker(nodeId)))
        {
            _dynamic = image.Configs.For(ConfigResource.Broker(nodeId));
            Reload();
        }
    }

    /// <summary>Validates the dynamic configs that this node would have after a request. Returns the error or
    /// null.</summary>
    /// <param name="changed">The keys in the request.</param>
    public string? Check(IReadOnlyDictionary<string, string> dynamic, IEnumerable<string> changed)
    {
        try
        {
            foreach (ListenerTls listener in listeners)
            {
                if (changed.Concat(_dynamic.Keys.Except(dynamic.Keys))
                    .Any(key => key.StartsWith($"{listener.Config.Prefix}ssl.", StringComparison.Ordinal)))
                {
                    listener.Prepare(dynamic);
                }
            }

            return null;
        }
        catch (NodeConfigException error)
        {
            return error.Message;
        }
    }

    /// <summary>Adds stores that belong to no Kafka listener.</summary>
    public void Add(IRenewedTls other)
    {
        lock (_lock)
        {
            _others.Add(other);
        }
    }

    public void Reload()
    {
        lock (_lock)
        {
            foreach (IRenewedTls listener in _others.Concat(listeners))
            {
                Reload(listener);
            }
        }
    }

    private void Reload(IRenewedTls listener)
    {
        try
        {
            TlsStores stores = listener.Prepare(_dynamic);
            _errors.Remove(listener);
            if (stores != listener.Stores)
            {
                listener.Stores = stores;
                DateTime? expiry = stores.Identity?.Certificate.NotAfter.ToUniversalTime();
                LogReloaded(logger, listener.Name, expiry);
            }
        }
        catch (NodeConfigException error)
        {
            if (_errors.GetValueOrDefault(listener) != error.Message)
            {
                _errors[listener] = error.Message;
                LogKept(logger, listener.Name, error.Message);
            }
        }
    }

    [LoggerMessage(4761, LogLevel.Information,
        "listener {Listener} reloaded its TLS stores; the certificate expires at {Expiry:u}")]
    private static partial void LogReloaded(ILogger logger, string listener, DateTime? expiry);

    [LoggerMessage(4762, LogLevel.Warning, "listener {Listener} keeps its previous TLS stores. {Reason}")]
    private static partial void LogKept(ILogger logger, string listener, string reason);
}
