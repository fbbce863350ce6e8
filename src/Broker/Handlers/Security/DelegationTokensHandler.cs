using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Broker.Handlers.Security;

/// <summary>The check that the four delegation token APIs share (KIP-48): the client must have logged in, and not with
/// a token. It applies without an authorizer too.</summary>
internal sealed class DelegationTokensHandler(IRequestHandler next) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        bool lacksType = request
            is CreateDelegationTokenRequest { OwnerPrincipalName.Length: > 0, OwnerPrincipalType: null };
        if (!lacksType && !context.Connection.IsTokenAuthenticated && context.User != ConnectionContext.Anonymous)
        {
            return next.HandleAsync(context, request);
        }

        ErrorCode error = lacksType ? ErrorCode.UnknownServerError : ErrorCode.DelegationTokenRequestNotAllowed;
        return request is CreateDelegationTokenRequest create
            ? new(TokenResponses.Create(create, context.Principal, error, context.Version))
            : new(ErrorResponses.Create(request, error));
    }
}
