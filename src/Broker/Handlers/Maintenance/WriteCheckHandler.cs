using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Maintenance;

/// <summary>Answers a <see cref="WriteCheck"/>, and passes other WriteTxnMarkers requests on.</summary>
internal sealed class WriteCheckHandler(DiskMonitor stalls, IRequestHandler markers) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        request is WriteTxnMarkersRequest { Markers: [] } empty && WriteCheck.Read(empty.UnknownTags) is { } question
            ? RespondAsync(question)
            : markers.HandleAsync(context, request);

    private async ValueTask<IApiMessage?> RespondAsync(WriteCheck question) =>
        new WriteTxnMarkersResponse { UnknownTags = (await stalls.RespondAsync(question)).ToFields() };
}
