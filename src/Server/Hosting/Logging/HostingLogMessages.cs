using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Log messages about the config and the start of a server.</summary>
internal static partial class HostingLogMessages
{
    public const string LoggerName = "kraftsharp.server";

    [LoggerMessage(4060, LogLevel.Warning, "{Warning}")]
    public static partial void ConfigWarning(ILogger logger, string warning);

    [LoggerMessage(4296, LogLevel.Warning, "SIGQUIT is ignored: there is no thread dump, and SIGTERM stops the node")]
    public static partial void QuitIgnored(ILogger logger);

    [LoggerMessage(4297, LogLevel.Information, "node {Node}: Transitioning from RECOVERY to RUNNING")]
    public static partial void BrokerRunning(ILogger logger, int node);

    [LoggerMessage(4298, LogLevel.Information, "node {Node}: serving at {Addresses}")]
    public static partial void Serving(ILogger logger, int node, string addresses);

    [LoggerMessage(4299, LogLevel.Warning, "cannot notify the service manager at NOTIFY_SOCKET={Address}: {Cause}")]
    public static partial void NotificationFailed(ILogger logger, string address, string cause);

    [LoggerMessage(4288, LogLevel.Information,
        "ended the sessions of {Principal}, which {Caller} has removed; closed connections: {Connections}")]
    public static partial void LoginsEnded(ILogger logger, string principal, string caller, int connections);

    [LoggerMessage(4287, LogLevel.Information,
        "a password or token of {Principal} was deleted; closed connections: {Connections}")]
    public static partial void CredentialRevoked(ILogger logger, string principal, int connections);

    [LoggerMessage(4280, LogLevel.Warning, "node {Node} has not joined the cluster yet: {Cause}")]
    public static partial void NotJoinedYet(ILogger logger, int node, string cause);

    [LoggerMessage(4281, LogLevel.Warning, "dynamic configuration {Key} has no effect: {Reason}")]
    public static partial void DynamicKeyIgnored(ILogger logger, string key, string reason);

    [LoggerMessage(4279, LogLevel.Warning,
        "configuration min.insync.replicas={InFile} has no effect: the cluster has stored {Stored}. To change that, "
        + "run 'kraftsharp configs alter broker default --set min.insync.replicas={InFile}'")]
    public static partial void MinimumOverridden(ILogger logger, int inFile, int stored);

    [LoggerMessage(4289, LogLevel.Warning,
        "requests need more CPU time, because socket threads cannot handle them inline: {Reason}")]
    public static partial void NotInline(ILogger logger, string reason);
}
