using KRaftSharp.Broker.Handlers;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>A handler behind its rule.</summary>
internal sealed class GuardedHandler(ApiKey key, AccessRule rule, IRequestHandler handler, AccessServices services)
    : IRequestHandler
{
    private readonly string _name = key.ToString();

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        Permissions permissions =
            services.Authorizer.For(new Caller(context.Principal, context.Connection.ClientAddress), _name);
        RequestAccess access = new(permissions, context, request, handler, services);
        if (!services.Authorizer.IsReadyFor(context.Principal))
        {
            return access.Reject(new Denial(ErrorCode.UnknownServerError, "The node has not loaded the ACLs yet."));
        }

        return handler is IFeatureHandler { IsEnabled: false }
            ? access.Reject(new Denial(ErrorCode.UnsupportedVersion).WithMessage())
            : rule(access);
    }
}
