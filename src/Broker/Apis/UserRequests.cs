using KRaftSharp.Broker.Apis.Rules;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Handlers.Controller;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Apis;

/// <summary>Sends requests for a user who has logged in elsewhere, such as at the admin endpoint. Thread-safe.
/// </summary>
/// <remarks>Other brokers see this node's principal, so the rule of the API is applied here. Requests for the
/// controller carry the user in an Envelope.</remarks>
internal sealed class UserRequests(NodeApiServices node, ControllerChannel controller, MetadataLoader loader)
{
    /// <summary>Sends the allowed part of a request, and returns the response that the user would get from a broker.
    /// The caller disposes the result.</summary>
    /// <param name="caller">A user who has not logged in with a delegation token.</param>
    /// <param name="channel">This node's connection to the broker.</param>
    /// <param name="request">Is not changed. Sessions and automatic topic creation are not supported.</param>
    public async Task<RpcResult> SendAsync(
        Caller caller, IRpcChannel channel, IApiMessage request, short maxVersion, TimeSpan timeout)
    {
        ApiKey key = request.Key;
        short version = Math.Min(maxVersion, ApiTable.Get(key)!.HighestVersion);
        ConnectionContext connection = new(-1, "", ListenerKind.Broker, caller.Address.ToString())
        {
            Principal = caller.Principal,
        };
        RequestHeader header = new() { RequestApiKey = (short)key, RequestApiVersion = version };
        RequestContext context = new(connection, header, version, node.Time.MonotonicMs(), new ReceiveBatch());
        RemoteHandler remote = new(channel, timeout);
        IRequestHandler handler = key switch
        {
            _ when BrokerApis.IsForwarded(key) => new ForwardingHandler(new Forwarder(controller, loader, timeout)),
            ApiKey.DescribeDelegationToken => CommonApis.DescribeTokens(node),
            _ => remote,
        };
        if (node.Access.Authorizer.IsEnabled)
        {
            AccessRule rule = key == ApiKey.Fetch
                ? AccessTable.Of<FetchRequest>(RecordAccess.RemoteFetch)
                : AccessTable.RuleOf(key, ListenerKind.Broker);
            handler = new GuardedHandler(key, rule, handler, node.Access);
            request = Copy(header, request);
            (request as MetadataRequest)?.AllowAutoTopicCreation = false;
        }

        try
        {
            IApiMessage? response = await handler.HandleAsync(context, request);
            return response is null
                ? remote.Result ?? new RpcResult(RpcStatus.Disconnected, null, 0, null)
                : new RpcResult(RpcStatus.Ok, response, remote.Result?.Version ?? version, remote.Result);
        }
        catch (IOException)
        {
            // The forwarder throws this exception if the controller does not support the request's version.
            return new RpcResult(RpcStatus.UnsupportedVersion, null, 0, null);
        }
    }

    /// <summary>Copies the fields of the header's version, so that no field is sent which the rule has not seen.
    /// </summary>
    private static IApiMessage Copy(RequestHeader header, IApiMessage request)
    {
        using EncodedFrame frame = RequestFrame.Encode(header, request);
        return RequestFrame.TryDecode(frame.ToArray().AsMemory(sizeof(int)), out _, out IApiMessage? copy, out _, out _)
            ? copy!
            : throw new ArgumentException($"The {request.Key} request cannot be decoded", nameof(request));
    }

    private sealed class RemoteHandler(IRpcChannel channel, TimeSpan timeout) : IRequestHandler
    {
        public RpcResult? Result { get; private set; }

        public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            if (context.TopicFilter is not null)
            {
                // The rule has left the check of some topics to the handler, through this filter. A handler on another
                // broker cannot apply the filter, so the request is rejected.
                return ErrorResponses.Create(request, ErrorCode.InvalidRequest, version: context.Version);
            }

            Result = await channel.SendAsync(request, context.Version, timeout);
            return Result.Response;
        }
    }
}
