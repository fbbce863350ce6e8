using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>Forwards requests of all versions to the active controller.</summary>
internal sealed class ForwardingHandler(Forwarder forwarder) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        forwarder.ForwardAsync(context, request);
}
