using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>CreateTopics on a broker, whose configs define the cluster's own topics.</summary>
internal sealed class CreateTopicsHandler(TopicCreator creator) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        creator.ForwardAsync(context, (CreateTopicsRequest)request);
}
