using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Faults;
using KRaftSharp.Testing.Groups;
using KRaftSharp.Testing.Nodes;

namespace KRaftSharp.Testing;

/// <summary>Routes each client request in a test cluster through the test's machinery before its handler gets it: the
/// crash of a service, the fault of a sweep, and the faults that the test has injected. The requests of the cluster's
/// own clients skip all three. Thread-safe.</summary>
internal sealed class ClientRequests(KafkaTestCluster cluster)
{
    private readonly FirstResponses _first = new();

    /// <summary>A step in the handling of a request of the application. It calls <c>next</c> to pass the request
    /// on.</summary>
    public delegate ValueTask<IApiMessage?> Stage(ClientRequest request, Func<ValueTask<IApiMessage?>> next);

    public StartingConsumers Starts { get; } = new();

    /// <summary>The stage of a sweep, which comes before the test's own faults.</summary>
    public Stage? Sweep { get; set; }

    public ValueTask<IApiMessage?> InterceptAsync(
        int nodeId, TopicsImage topics, FaultInterceptor faults, RequestContext context, IApiMessage message,
        IRequestHandler handler)
    {
        if (!FaultInterceptor.IsOfClient(context, message))
        {
            return handler.HandleAsync(context, message);
        }

        ClientRequest request = new(nodeId, context, message, _first.Before(handler, message), topics);
        if (request.ClientId == cluster.Own.ClientId)
        {
            return request.RunAsync();
        }

        if (request.ClientId == cluster.PlainClientId)
        {
            return faults.InterceptAsync(request);
        }

        cluster.Faults.Seen.Note(request);
        Starts.NoteArrival(request);
        return cluster.Services.PassAsync(request, () => Sweep?.Invoke(request, ServeAsync) ?? ServeAsync());

        ValueTask<IApiMessage?> ServeAsync() => message is OffsetFetchRequest or ListOffsetsRequest
            ? NoteStartAsync(request, faults.InterceptAsync(request))
            : faults.InterceptAsync(request);
    }

    private async ValueTask<IApiMessage?> NoteStartAsync(ClientRequest request, ValueTask<IApiMessage?> handling)
    {
        IApiMessage? response = await handling;
        if (FaultInterceptor.IsSuccess(response))
        {
            Starts.NoteResponse(request);
        }

        return response;
    }
}
