using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Broker.Handlers.Security;

/// <summary>The checks that DescribeAcls, CreateAcls and DeleteAcls v1-3 share.</summary>
/// <param name="next">Null without an authorizer. Every item gets SECURITY_DISABLED then.</param>
internal sealed class AclsHandler(IRequestHandler? next) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        if (HasUnknown(request))
        {
            context.CloseConnection();
            return new((IApiMessage?)null);
        }

        return next?.HandleAsync(context, request) ?? new(ErrorResponses.Create(
            request, ErrorCode.SecurityDisabled,
            "No Authorizer is configured" + (request is DescribeAclsRequest ? " on the broker" : ".")));
    }

    /// <summary>True when a field is UNKNOWN (0). Kafka treats such a request as malformed.</summary>
    private static bool HasUnknown(IApiMessage request) => request switch
    {
        CreateAclsRequest create => create.Creations.Exists(static acl =>
            acl.ResourceType == 0 || acl.ResourcePatternType == 0 || acl.Operation == 0 || acl.PermissionType == 0),
        DeleteAclsRequest delete => delete.Filters.Exists(static acl =>
            acl.ResourceTypeFilter == 0 || acl.PatternTypeFilter == 0 || acl.Operation == 0 || acl.PermissionType == 0),
        DescribeAclsRequest acl =>
            acl.ResourceTypeFilter == 0 || acl.PatternTypeFilter == 0 || acl.Operation == 0 || acl.PermissionType == 0,
        _ => false,
    };
}
