using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Closes a connection when its user loses the last SCRAM credential, or when its delegation token is removed.
/// </summary>
/// <remarks>Kafka checks a credential only at the login, so the consumer of a deleted user keeps reading. Here each
/// node watches the metadata, and so it does not matter which tool has deleted the user.</remarks>
internal sealed class RevokedConnections(
    KafkaNode node, NodeSecurity security, IReadOnlyList<SocketListener> listeners, TimeProvider time,
    ILogger logger) : IMetadataSubscriber
{
    // A user who deletes their own credential gets this time to receive the response.
    private static readonly TimeSpan ResponseTime = TimeSpan.FromSeconds(2);

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        MetadataImage before = delta.Before;
        if (ReferenceEquals(before.Scram, image.Scram)
            && ReferenceEquals(before.DelegationTokens, image.DelegationTokens))
        {
            return;
        }

        ILookup<string, SocketConnection> revoked = listeners.SelectMany(static listener => listener.OpenConnections)
            .Where(one => one.Context.ScramLogin is { } login && login.ExistsIn(before) && !login.ExistsIn(image))
            .Where(one => !IsOfNode(one.Context))
            .ToLookup(static one => one.Context.Principal);
        foreach (IGrouping<string, SocketConnection> connections in revoked)
        {
            SocketConnection[] all = [.. connections];
            HostingLogMessages.CredentialRevoked(logger, connections.Key, all.Length);
            Array.ForEach(all, connection => CloseAsync(connection).OwnedBy(node.Environment.OnFatalError));
        }
    }

    // If an operator deletes the nodes' own user by mistake, only these connections can bring the password back.
    private bool IsOfNode(ConnectionContext connection) => node.Config.IsControllerListener(connection.ListenerName)
        ? connection.Principal == security.ControllerPrincipal
        : connection.ListenerName == node.Config.InterBrokerListener
            && connection.Principal == security.BrokerPrincipal;

    private async Task CloseAsync(SocketConnection connection)
    {
        TimeSpan delay = connection.RunningApi == ApiKey.AlterUserScramCredentials ? ResponseTime : TimeSpan.Zero;

        // The close runs on the thread pool, because it must not delay the metadata.
        await Task.Delay(delay, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        connection.CloseConnection();
    }
}
