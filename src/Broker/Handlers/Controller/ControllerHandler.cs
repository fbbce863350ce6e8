using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller;
using KRaftSharp.Quorum.Controller.State;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>Passes requests of all versions to the <see cref="QuorumController"/>.</summary>
internal sealed class ControllerHandler(QuorumController controller) : IRequestHandler
{
    private const int DefaultTimeoutMs = 60_000;
    private const short ElectionWithError = 1;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        ControllerRequestContext requested = new(
            context.Version, context.ConnectionId, context.ClientId, context.Principal,
            context.ReceivedAtMs + (ControllerRequestContext.TimeoutMs(request) ?? DefaultTimeoutMs));
        IApiMessage response = await controller.HandleAsync(requested, request);
        if (response is ElectLeadersResponse election && context.Version < ElectionWithError)
        {
            // Version 0 has only per-partition errors.
            election.ErrorCode = ErrorCode.None;
        }

        return response;
    }
}
