using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Security;

/// <summary>SaslHandshake v0-1 and SaslAuthenticate v0-2 on a connection that needs no authentication. Responds with
/// ILLEGAL_SASL_STATE.</summary>
internal sealed class SaslStateHandler : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) => new(request switch
    {
        SaslHandshakeRequest => new SaslHandshakeResponse { ErrorCode = ErrorCode.IllegalSaslState },
        _ => new SaslAuthenticateResponse
        {
            ErrorCode = ErrorCode.IllegalSaslState,
            ErrorMessage = "SaslAuthenticate request received after successful authentication",
        },
    });
}
