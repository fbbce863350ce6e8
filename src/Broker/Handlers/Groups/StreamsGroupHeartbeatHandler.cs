using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Streams;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>StreamsGroupHeartbeat v0-1 (KIP-1071). Creates missing internal topics on behalf of the client. New in v1:
/// missing client tags and a 64-bit recovery lag.</summary>
internal sealed class StreamsGroupHeartbeatHandler(StreamsCoordinator groups, StreamsTopicCreator creator)
    : IFeatureHandler
{
    public bool IsEnabled => groups.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var heartbeat = (StreamsGroupHeartbeatRequest)request;
        StreamsHeartbeatResult result = await groups.HeartbeatAsync(heartbeat, GroupClients.Of(context));
        if (result.MissingTopics.Count > 0)
        {
            creator.Create(result, heartbeat.GroupId, context);
        }

        return result.Response;
    }
}
