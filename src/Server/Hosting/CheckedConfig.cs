using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>The first step of a start: all that can refuse a config without data, ports or the network. A rule of that
/// kind belongs here or in <see cref="NodeConfig"/>, so that <c>server --check</c> has it too.</summary>
internal sealed class CheckedConfig
{
    /// <exception cref="NodeConfigException">A value is invalid, or a file that it names.</exception>
    public CheckedConfig(
        NodeConfig config, ServerServices services, Func<MetadataImage> image, ILogger logger,
        ConditionBoard conditions, Action<string> warn)
    {
        Security = new NodeSecurity(
            config, image, Environment.GetEnvironmentVariable("KAFKA_OPTS"), services.Time, logger, conditions);
        Store = StoreConfig.From(config, needsStore: services.DefaultStore is null);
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
    }

    /// <summary>The caller disposes it.</summary>
    public NodeSecurity Security { get; }

    /// <summary>Null without tiered storage.</summary>
    public StoreConfig? Store { get; }

    public AdminOptions Admin { get; }

    private bool HasCertificate(NodeConfig config, AdminEndpoint endpoint)
    {
        // Half of the admin endpoint's own pair is a mistake, which a listener's certificate would hide.
        bool wantsOwn = endpoint.Key == OwnConfigs.AdminListeners
            && (config.GetString(OwnConfigs.AdminCertificateFile) is not null
                || config.GetString(OwnConfigs.AdminKeyFile) is not null);
        return Security.HttpsStores()?.Context is not null || (!wantsOwn && Security.ServerCertificate is not null);
    }
}
