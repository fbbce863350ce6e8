using KRaftSharp.Broker.Handlers;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>A handler behind its rule from the <see cref="AccessTable"/>. If the request carries one of our
/// <see cref="OwnMessages"/>, the permission of that message is checked first.</summary>
internal sealed class GuardedHandler(ApiKey key, AccessRule rule, IRequestHandler handler, AccessServices services)
    : IRequestHandler
{
    private readonly string _name = key.ToString();
    private readonly OwnMessage[] _carried = OwnMessages.CarriedBy(key);

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        Caller caller = new(context.Principal, context.Connection.ClientAddress);
        Permissions permissions = services.Authorizer.For(caller, _name) with { Context = context };
        RequestAccess access = new(permissions, context, request, handler, services);
        if (!services.Authorizer.IsReadyFor(context.Principal))
        {
            return access.Reject(new Denial(ErrorCode.UnknownServerError, "The node has not loaded the ACLs yet."));
        }

        foreach (OwnMessage message in _carried)
        {
            if (message.IsIn(request.UnknownTags) && Check(access, message.Right) is { } denial)
            {
                context.IsDenied = true;
                IApiMessage response = access.ErrorResponse(denial);
                response.UnknownTags = message.Denial?.Invoke();
                return new(response);
            }
        }

        return handler is IFeatureHandler { IsEnabled: false }
            ? access.Reject(new Denial(ErrorCode.UnsupportedVersion).WithMessage())
            : rule(access);
    }

    private static Denial? Check(RequestAccess access, OwnRight right) => right switch
    {
        OwnRight.OfCarrier => null,
        OwnRight.Describe => access.Cluster(AclOperation.Describe),
        OwnRight.Alter => access.Cluster(AclOperation.Alter),
        OwnRight.ClusterAction => access.Cluster(AclOperation.ClusterAction),
        _ => Denial.Cluster,
    };
}
