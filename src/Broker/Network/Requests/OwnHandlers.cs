using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>A node's handlers of <see cref="OwnMessages"/>. Thread-safe.</summary>
/// <remarks>
/// <para>Our nodes and tools need calls that Kafka's protocol lacks, such as "can you write these replicas?". They have
/// no API keys of their own. Each travels as a tagged field of a Kafka request, its carrier, here WriteTxnMarkers.
/// Apache Kafka ignores the field.</para>
/// <para>This class stands before the carrier's handler, and after the check of the message's permission. If a request
/// has such a field, the message's handler responds. A message that is malformed or has no handler is left to the
/// carrier's handler. See "Our own messages" in docs/internals/protocol.md.</para>
/// </remarks>
internal sealed class OwnHandlers
{
    private readonly ConcurrentDictionary<(ListenerKind, OwnMessage), TryHandle> _handlers = new();
    private readonly ConcurrentDictionary<(ListenerKind, OwnMessage), Action<IApiMessage, IApiMessage>> _amends = new();

    private delegate Task<TaggedFields?>? TryHandle(RequestContext context, IApiMessage carrier);

    /// <param name="respond">Returns null for a response without the field.</param>
    public void Serve<T, TResponse>(
        ListenerKind kind, OwnMessage<T, TResponse> message, Func<T, RequestContext, Task<TResponse?>> respond) =>
        Serve(kind, message, async (value, context, _) =>
            await respond(value, context) is { } response ? message.Response.ToFields(response) : null);

    /// <param name="handle">Also takes the carrier, and returns the fields of its response.</param>
    public void Serve<T>(
        ListenerKind kind, OwnMessage<T> message, Func<T, RequestContext, IApiMessage, Task<TaggedFields?>> handle) =>
        _handlers[(kind, message)] = (context, carrier) =>
            message.Read(carrier.UnknownTags) is { } value ? handle(value, context, carrier) : null;

    /// <summary>Serves a message that asks for more fields in the ordinary response of its carrier.</summary>
    /// <param name="amend">Takes the carrier and its response.</param>
    public void Amend(ListenerKind kind, OwnMessage message, Action<IApiMessage, IApiMessage> amend) =>
        _amends[(kind, message)] = amend;

    public IRequestHandler Before(ListenerKind kind, ApiKey key, IRequestHandler handler) =>
        OwnMessages.CarriedBy(key) is [_, ..] messages ? new Dispatcher(this, kind, messages, handler) : handler;

    private sealed class Dispatcher(OwnHandlers own, ListenerKind kind, OwnMessage[] messages, IRequestHandler handler)
        : IRequestHandler
    {
        public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            foreach (OwnMessage message in messages)
            {
                if (message.IsIn(request.UnknownTags) && own._handlers.TryGetValue((kind, message), out var handle))
                {
                    return RespondAsync(context, request, handle);
                }
            }

            return RunCarrierAsync(context, request);
        }

        private ValueTask<IApiMessage?> RunCarrierAsync(RequestContext context, IApiMessage request)
        {
            ValueTask<IApiMessage?> response = handler.HandleAsync(context, request);
            foreach (OwnMessage message in messages)
            {
                if (message.IsIn(request.UnknownTags) && own._amends.TryGetValue((kind, message), out var amend))
                {
                    response = AmendAsync(request, response, amend);
                }
            }

            return response;
        }

        private static async ValueTask<IApiMessage?> AmendAsync(
            IApiMessage request, ValueTask<IApiMessage?> pending, Action<IApiMessage, IApiMessage> amend)
        {
            IApiMessage? response = await pending;
            if (response is not null)
            {
                amend(request, response);
            }

            return response;
        }

        private async ValueTask<IApiMessage?> RespondAsync(
            RequestContext context, IApiMessage request, TryHandle handle)
        {
            // A DescribeCluster carrier is also run as an ordinary request, because its sender reads the list of
            // brokers too. Any other carrier is run only if its message is malformed.
            IApiMessage? response =
                request is DescribeClusterRequest ? await RunCarrierAsync(context, request) : null;
            if (response is not DescribeClusterResponse { ErrorCode: not ErrorCode.None }
                && handle(context, request) is { } fields)
            {
                response ??= MessageFactory.NewResponse(request.Key)!;
                response.UnknownTags = await fields;
            }

            return response ?? await RunCarrierAsync(context, request);
        }
    }
}
