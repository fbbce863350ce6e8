using System.Collections.Concurrent;
using System.Diagnostics;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Testing.Nodes;

/// <summary>Retries the first requests for a coordinator inside the node, until the coordinator is ready.
/// Thread-safe.</summary>
/// <remarks>A new cluster needs a few milliseconds to create a coordinator. A client that gets an error in that time
/// backs off for up to a second, which would slow down the test.</remarks>
internal sealed class FirstResponses
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(ApiKey Api, sbyte Kind), bool> _served = new();

    public IRequestHandler Before(IRequestHandler handler, IApiMessage request) =>
        KeyOf(request) is { } key && !_served.ContainsKey(key)
            ? new Patient(handler, () => _served[key] = true)
            : handler;

    private static (ApiKey, sbyte)? KeyOf(IApiMessage request) => request switch
    {
        FindCoordinatorRequest find => (request.Key, find.KeyType),
        InitProducerIdRequest init => (request.Key, (sbyte)(init.TransactionalId is null ? 0 : 1)),
        JoinGroupRequest or ConsumerGroupHeartbeatRequest or ShareGroupHeartbeatRequest => (request.Key, 0),
        _ => null,
    };

    private sealed class Patient(IRequestHandler handler, Action done) : IRequestHandler
    {
        public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            long begun = Stopwatch.GetTimestamp();
            IApiMessage? response = await handler.HandleAsync(context, request);
            while (IsTooEarly(response) && Stopwatch.GetElapsedTime(begun) < Patience)
            {
                await Task.Delay(1);
                response = await handler.HandleAsync(context, request);
            }

            done();
            return response;
        }

        private static bool IsTooEarly(IApiMessage? response) => ResponseResults.Of(response).Exists(static one =>
            one.Error is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress
                or ErrorCode.NotCoordinator);
    }
}
