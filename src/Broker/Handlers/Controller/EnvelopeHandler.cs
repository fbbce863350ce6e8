using System.Net;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Controller;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>Envelope v0 on a controller listener (KIP-590): handles the inner request as if its client had sent
/// it.</summary>
internal sealed class EnvelopeHandler(HandlerTable table, QuorumController controller, ILogger logger)
    : IRequestHandler
{
    private const int AddressBytes = 4;
    private const int LongAddressBytes = 16;
    private const int MinHeaderBytes = 10;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        EnvelopeRequest envelope = (EnvelopeRequest)request;
        if (!controller.IsActive)
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.NotController };
        }

        if (envelope.RequestPrincipal is not { } principal || PrincipalCodec.Decode(principal) is not { } user)
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.PrincipalDeserializationFailure };
        }

        if (envelope.ClientHostAddress.Length is not (AddressBytes or LongAddressBytes))
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        WireReader reader = new(envelope.RequestData) { MaxDecodedBytes = context.Connection.MaxRequestBytes };
        _ = RequestFrame.TryDecode(ref reader, envelope.RequestData, out var header, out IApiMessage? body, out _);
        if (envelope.RequestData.Length >= MinHeaderBytes
            && ApiTable.Get((ApiKey)header.RequestApiKey) is { IsForwardable: false })
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        // The broker has decoded this request before it forwarded it. If the controller cannot, the broker runs a newer
        // release, so the error is UNSUPPORTED_VERSION.
        context.Charge(reader.DecodedBytes);
        short version = header.RequestApiVersion;
        if (body is null || table.Find(header.RequestApiKey) is not { } entry
            || version < entry.Lowest || version > entry.Highest)
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.UnsupportedVersion };
        }

        ConnectionContext client = new(
            context.ConnectionId, context.ListenerName, context.Connection.Kind,
            new IPAddress(envelope.ClientHostAddress.Span).ToString())
        {
            Principal = user.Name,
            IsTokenAuthenticated = user.IsToken,
        };
        RequestContext inner = new(client, header, version, context.ReceivedAtMs, context.Batch);
        IApiMessage? response = await entry.Handler.HandleAsync(inner, body);
        if (response is null)
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.UnknownServerError };
        }

        if (ResponseResults.Of(response).Exists(static result => result.Error == ErrorCode.NotController))
        {
            return new EnvelopeResponse { ErrorCode = ErrorCode.NotController };
        }

        try
        {
            using OutgoingResponse encoded = RequestProcessor.Encode(inner, response);
            return new EnvelopeResponse
            {
                ResponseData = encoded.Frame.ToArray().AsMemory(sizeof(int)),
                UnknownTags = OwnMessages.CommittedOffset.ToFields(controller.CommittedEndOffset),
            };
        }
        catch (UnsupportedFieldException error)
        {
            // The response has a field that the request's version cannot encode. Respond with an error, because closing
            // the connection would make the broker retry again and again, and delay its other forwarded requests.
            BrokerLogMessages.HandlerFailed(logger, entry.Key, version, error);
            return new EnvelopeResponse { ErrorCode = ErrorCode.UnknownServerError };
        }
    }
}
