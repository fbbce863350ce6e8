using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Tiering.Stores;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Server.Hosting;

/// <summary>The first step of a start: all checks that can refuse a config without opening a port or using the network.
/// A new check of that kind belongs here or in <see cref="NodeConfig"/>, so that <c>server --check</c> makes it too.
/// </summary>
internal sealed class CheckedConfig
{
    /// <param name="remembered">See <see cref="RememberedMetadata"/>.</param>
    /// <param name="isBesideNode">See <see cref="Try"/>.</param>
    /// <exception cref="NodeConfigException">A value is invalid, or a file that it names.</exception>
    public CheckedConfig(
        NodeConfig config, MetadataImage remembered, ServerServices services, ILogger logger, ConditionBoard conditions,
        Action<string> warn, bool isBesideNode = false)
    {
        Security = new(
            config, () => LoginImage(), Environment.GetEnvironmentVariable("KAFKA_OPTS"), services.Time, logger,
            conditions, remembered, isTrial: isBesideNode);
        Store = StoreConfig.From(config, services.DefaultStore is null);
        foreach (string warning in ConfigWarnings.Of(config).Concat(Security.Warnings())
            .Concat(Store?.Warnings ?? StoreConfig.UnusedOn(config)))
        {
            warn(warning);
        }

        Admin = AdminOptions.From(config);
        foreach (AdminEndpoint endpoint in Admin.Endpoints
            .Concat(AdminEndpoint.AllOf(config, OwnConfigs.RegistryListeners))
            .Concat(AdminEndpoint.AllOf(config, OwnConfigs.RegistryOptionalListeners)))
        {
            _ = endpoint.Address; // refuses a host name
            if (endpoint.IsHttps && !HasCertificate(config, endpoint))
            {
                throw new NodeConfigException(
                    $"Invalid value {endpoint} for configuration {endpoint.Key}: https needs "
                    + $"{OwnConfigs.AdminCertificateFile} and {OwnConfigs.AdminKeyFile}, or a listener with TLS");
            }
        }

        if (Admin.Endpoints.Any(static one => one.IsHttps) && Security.HttpsStores()?.ServerUsageFault is { } fault)
        {
            warn($"Java clients and browsers cannot connect over https: {fault}");
        }
    }

    /// <summary>The caller disposes it.</summary>
    public NodeSecurity Security { get; }

    /// <summary>Null without tiered storage.</summary>
    public StoreConfig? Store { get; }

    public AdminOptions Admin { get; }

    /// <summary>Returns the metadata whose users <see cref="Security"/> accepts. Without a node, it is empty.</summary>
    public Func<MetadataImage> LoginImage { get; set; } = static () => MetadataImage.Empty;

    /// <summary>Makes the same checks without a start.</summary>
    /// <param name="isBesideNode">True if a node runs in this process, whose Kerberos settings must not change.</param>
    /// <exception cref="NodeConfigException">A value is invalid, or a file that it names.</exception>
    public static CheckedConfig Try(
        NodeConfig config, MetadataImage remembered, bool isBesideNode, Action<string> warn) => new(
            config, remembered, ServerServices.None, NullLogger.Instance,
            ConditionLog.NewBoard(TimeProvider.System, NullLogger.Instance), warn, isBesideNode);

    private bool HasCertificate(NodeConfig config, AdminEndpoint endpoint)
    {
        // If only one of the admin endpoint's certificate file and key file is set, that is a mistake. Falling back to
        // a listener's certificate would hide it.
        bool wantsOwn = endpoint.Key == OwnConfigs.AdminListeners
            && (config.GetString(OwnConfigs.AdminCertificateFile) is not null
                || config.GetString(OwnConfigs.AdminKeyFile) is not null);
        return Security.HttpsStores()?.Context is not null || (!wantsOwn && Security.ServerCertificate is not null);
    }
}
