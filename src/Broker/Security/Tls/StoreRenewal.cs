using KRaftSharp.Broker.Config;
using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Security.Tls;

/// <summary>Reloads key stores and trust stores when their files or dynamic configs (KIP-226) change. An invalid store
/// never replaces a working one. Thread-safe.</summary>
/// <remarks>Certificates are replaced while a node runs, often by a tool that only overwrites the files. So every two
/// seconds each listener compares a hash of its files with that of its current stores. Changed stores are loaded and
/// checked, also in a <see cref="TrialHandshake"/>, and then serve the new connections. If they fail, the listener
/// keeps the old ones, and the node reports tls-renewal-refused.</remarks>
internal sealed partial class StoreRenewal(
    IReadOnlyCollection<ListenerTls> listeners, int nodeId, ILogger logger, ConditionBoard conditions)
    : IMetadataSubscriber
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private static readonly ConditionKind Refused = new(
        "tls-renewal-refused", "A listener refuses its new certificate or truststore",
        "Correct the file or the setting. The listener takes it within seconds, without a restart.")
    {
        PatienceMs = ConditionKind.RefusalMs, // A key and its certificate are replaced one after the other.
    };

    private static readonly ConditionKind Rejected = new(
        "certificate-rejected", "A certificate in use has a key usage that Java clients and browsers reject",
        "Issue it again with the usages digitalSignature and serverAuth. No restart is needed.")
    {
        PatienceMs = 0,
    };

    private readonly Lock _lock = new();
    private readonly List<IRenewedTls> _others = [];
    private volatile IReadOnlyDictionary<string, string>? _dynamic;

    public required CertificateExpiry Expiry { private get; init; }

    /// <summary>The end of the metadata with whose dynamic configs the listeners have started.</summary>
    public LogPoint StartedAt { private get; init; }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        // Ignore the images until the metadata is as new as that with which the listeners have started. The first
        // images after a start can come from an older snapshot, which still names a store that has been replaced.
        bool isDue = _dynamic is null
            ? image.Provenance.Epoch > StartedAt.Epoch || image.Provenance.EndOffset >= StartedAt.EndOffset
            : delta.ChangedConfigs.Contains(ConfigResource.Broker(nodeId));
        if (isDue)
        {
            _dynamic = image.Configs.For(ConfigResource.Broker(nodeId));
            Reload();
        }
    }

    /// <summary>Validates the dynamic configs that this node would have after a request. Returns the error or
    /// null.</summary>
    /// <param name="changed">The keys that the request sets or removes.</param>
    public string? Check(IReadOnlyDictionary<string, string> dynamic, IEnumerable<string> changed)
    {
        try
        {
            foreach (ListenerTls listener in listeners)
            {
                if (changed.Any(key => key.StartsWith($"{listener.Config.Prefix}ssl.", StringComparison.Ordinal)))
                {
                    // Stores that become valid later are no mistake. The listener judges and takes them then.
                    TlsStores next = listener.Prepare(dynamic);
                    if (!next.StartsLater)
                    {
                        RequireNoNewFault(listener, next);
                    }
                }
            }

            return null;
        }
        catch (NodeConfigException error)
        {
            return error.Message;
        }
    }

    /// <summary>Returns the expiry time of the first certificate to expire, for each listener that has one.</summary>
    public List<(string Listener, DateTimeOffset End)> Ends()
    {
        lock (_lock)
        {
            return
            [
                .. from listener in _others.Concat(listeners)
                   let certificate = listener.Stores.FirstToExpire
                   where certificate is not null
                   select (listener.Name, new DateTimeOffset(certificate.NotAfter.ToUniversalTime())),
            ];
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

    /// <summary>Logs which listeners take their stores from dynamic configs, because an operator would otherwise look
    /// for the settings in the node's config file.</summary>
    public void LogDynamicStores()
    {
        foreach (ListenerTls listener in listeners)
        {
            if (string.Join(", ", listener.DynamicKeysAtStart) is { Length: > 0 } keys)
            {
                LogDynamicStores(logger, listener.Name, keys);
            }
        }
    }

    public void Reload()
    {
        lock (_lock)
        {
            foreach (IRenewedTls listener in _others.Concat(listeners))
            {
                Reload(listener);
                (listener as ListenerTls)?.ChooseStoresForConnecting(hasCurrentMetadata: _dynamic is not null);
                Expiry.Check(listener.Name, listener.Stores);
                CheckUsage(listener);
            }
        }
    }

    /// <summary>New stores must pass each check that the current ones pass. A check that both fail does not count,
    /// because the peers' settings evidently make up for it.</summary>
    /// <exception cref="NodeConfigException">The new stores must not replace the current ones.</exception>
    private static void RequireNoNewFault(IRenewedTls listener, TlsStores next)
    {
        if (next == listener.Stores)
        {
            return;
        }

        IEnumerable<string> faults =
            from check in listener.Judge(listener.Stores).Zip(listener.Judge(next))
            where check.First is null && check.Second is not null
            select check.Second;
        if ((faults.FirstOrDefault() ?? next.FindLostIssuer(listener.Stores)) is { } fault)
        {
            throw new NodeConfigException(
                $"With the new stores, connections of listener {listener.Name} would fail: {fault}");
        }
    }

    // A restart takes the certificate that a renewal has refused, because the previous one is gone.
    private void CheckUsage(IRenewedTls listener)
    {
        string? fault = listener is ListenerTls { Serves: false } ? null : listener.Stores.ServerUsageFault;
        ConditionCause? cause =
            fault is null ? null : new ConditionCause($"Java clients cannot use listener {listener.Name}: {fault}");
        conditions.Report(Rejected, listener.Name, cause);
    }

    private void Reload(IRenewedTls listener)
    {
        try
        {
            TlsStores stores = listener.Prepare(_dynamic);
            RequireNoNewFault(listener, stores);
            conditions.Clear(Refused, listener.Name);
            if (stores != listener.Stores)
            {
                listener.Stores = stores;
                DateTime? expiry = stores.Identity?.Certificate.NotAfter.ToUniversalTime();
                LogReloaded(logger, listener.Name, expiry);
            }
        }
        catch (NodeConfigException error)
        {
            conditions.Raise(
                Refused, listener.Name,
                new($"Listener {listener.Name} keeps its previous keystore and truststore. {error.Message}"));
        }
    }

    [LoggerMessage(4762, LogLevel.Information,
        "listener {Listener} starts with dynamic settings from the node's copy of the metadata: {Keys}")]
    private static partial void LogDynamicStores(ILogger logger, string listener, string keys);

    [LoggerMessage(4761, LogLevel.Information,
        "listener {Listener} reloaded its keystore and truststore; the certificate expires at {Expiry:u}")]
    private static partial void LogReloaded(ILogger logger, string listener, DateTime? expiry);
}
