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
            if (endpoint.IsHttps && Security.HttpsStores()?.Context is null && Security.ServerCertificate is null)
            {
                throw new NodeConfigException(
                    $"Invalid value for configuration {endpoint.Key}: https needs {OwnConfigs.AdminCertificateFile} "
                    + $"and {OwnConfigs.AdminKeyFile}, or a listener with TLS");
            }
        }
    }

    /// <summary>The caller disposes it.</summary>
    public NodeSecurity Security { get; }

    /// <summary>Null without tiered storage.</summary>
    public StoreConfig? Store { get; }

    public AdminOptions Admin { get; }
}
