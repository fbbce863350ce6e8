using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Security;

/// <summary>DescribeAcls v1-3: the ACLs by which this node decides, grouped by resource pattern.</summary>
internal sealed class DescribeAclsHandler(Func<MetadataImage> image) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var filter = (DescribeAclsRequest)request;
        AclSelector selector = new(
            filter.ResourceTypeFilter, filter.ResourceNameFilter, filter.PatternTypeFilter, filter.PrincipalFilter,
            filter.HostFilter, filter.Operation, filter.PermissionType);
        return new(new DescribeAclsResponse
        {
            Resources = [.. image().Acls.Entries.Values.Where(selector.Selects)
                .GroupBy(static acl => (acl.ResourceType, acl.ResourceName, acl.PatternType))
                .Select(static acls => new DescribeAclsResponse.DescribeAclsResource
                {
                    ResourceType = acls.Key.ResourceType,
                    ResourceName = acls.Key.ResourceName,
                    PatternType = acls.Key.PatternType,
                    Acls = [.. acls.Select(static acl => new DescribeAclsResponse.AclDescription
                    {
                        Principal = acl.Principal,
                        Host = acl.Host,
                        Operation = acl.Operation,
                        PermissionType = acl.PermissionType,
                    })],
                })],
        });
    }
}
