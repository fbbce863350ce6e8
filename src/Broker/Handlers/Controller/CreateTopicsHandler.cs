using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>CreateTopics on a broker. The broker fills in the settings that the cluster's own topics need, such as
/// __consumer_offsets, and then forwards the request to the controller.</summary>
internal sealed class CreateTopicsHandler(TopicCreator creator) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        creator.ForwardAsync(context, (CreateTopicsRequest)request);
}
