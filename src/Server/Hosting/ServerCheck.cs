using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Server.Hosting;

/// <summary>Finds what would stop a node, or keep nodes with the same config from talking. A start does not refuse the
/// latter, because the other nodes and the ACLs can make up for it.</summary>
internal static class ServerCheck
{
    /// <exception cref="NodeConfigException">The first mistake.</exception>
    public static void Run(NodeConfig config, Action<string> warn)
    {
        ServerServices services = ServerServices.None;
        using NodeSecurity security = new CheckedConfig(
            config, services, static () => MetadataImage.Empty, NullLogger.Instance,
            ConditionLog.NewBoard(services.Time, NullLogger.Instance), warn).Security;
        if ((security.FindRejectedCertificate() ?? FindDeniedNodes(config)) is { } mistake)
        {
            throw new NodeConfigException(mistake);
        }
    }

    private static string? FindDeniedNodes(NodeConfig config)
    {
        AuthorizerOptions authorizer = AuthorizerOptions.From(config);
        if (!authorizer.IsEnabled || authorizer.AllowsWithoutAcl
            || authorizer.SuperUsers.Contains(AdminCaller.Anonymous))
        {
            return null;
        }

        return config.Listeners.Select(one => new ListenerConfig(config, one.Name))
            .Where(one => one.Name == config.InterBrokerListener || one.Name == config.ControllerListenerNames[0])
            .Where(static one => !one.HasLogins)
            .Select(static one => $"{AuthorizerOptions.ClassKey} is set, but the nodes do not log in at listener "
                + $"{one.Name}, so they would deny each other. Give that listener SASL or client certificates, or add "
                + $"{AdminCaller.Anonymous} to {OwnConfigs.SuperUsers}.")
            .FirstOrDefault();
    }
}
