using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Patterns;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>ConsumerGroupHeartbeat v0-1 (KIP-848). New in v1: regular expressions, and member ids that clients choose.
/// </summary>
internal sealed class ConsumerGroupHeartbeatHandler(GroupCoordinator groups) : IFeatureHandler
{
    public bool IsEnabled => groups.ServesConsumerProtocol;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var heartbeat = (ConsumerGroupHeartbeatRequest)request;

        // The coordinator would compile the pattern, and a complex one would cost it much memory and time.
        return heartbeat.SubscribedTopicRegex is { } regex && PatternCost.Check(regex) is { } reason
            ? new ConsumerGroupHeartbeatResponse
            {
                ErrorCode = ErrorCode.InvalidRegularExpression,
                ErrorMessage = $"SubscribedTopicRegex is too complex: {reason}.",
            }
            : await groups.ConsumerHeartbeatAsync(heartbeat, GroupClients.Of(context));
    }
}
