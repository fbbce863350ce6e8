using KRaftSharp.Broker.Mirroring;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Maintenance;

/// <summary>Serves the steps of a restore and the questions about closed topics, and passes other WriteTxnMarkers
/// requests on.</summary>
internal sealed class CopyHandler(MirrorLeaders broker, IRequestHandler markers) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        if (TaggedMessages.Read<RestoreData>(request.UnknownTags, TaggedMessages.RestoreTag) is { } step)
        {
            return RunAsync(step);
        }

        return TaggedMessages.Read<CopyQueryData>(request.UnknownTags, TaggedMessages.MirrorTag) is { } query
            ? RespondAsync(query)
            : markers.HandleAsync(context, request);
    }

    private async ValueTask<IApiMessage?> RunAsync(RestoreData step) =>
        RestoreRequests.Respond(await new RestoreSteps(step, broker).RunAsync());

    private async ValueTask<IApiMessage?> RespondAsync(CopyQueryData query) => new WriteTxnMarkersResponse
    {
        UnknownTags = TaggedMessages.ToFields(await broker.RespondAsync(query), TaggedMessages.MirrorTag),
    };
}
