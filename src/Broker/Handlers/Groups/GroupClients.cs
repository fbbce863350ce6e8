using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>Builds the client identity that a group stores for a member.</summary>
internal static class GroupClients
{
    public static GroupClient Of(RequestContext context) => new(
        context.ClientId, "/" + context.ClientHost, context.Version, context.ConnectionId, context.TopicFilter,
        context.Principal);
}
