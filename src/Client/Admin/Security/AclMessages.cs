using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Builds and reads the messages about ACLs.</summary>
internal static class AclMessages
{
    public static DescribeAclsRequest Describe(AclFilter filter) => new()
    {
        ResourceTypeFilter = (sbyte)filter.ResourceType,
        ResourceNameFilter = filter.ResourceName,
        PatternTypeFilter = (sbyte)filter.PatternType,
        PrincipalFilter = filter.Principal,
        HostFilter = filter.Host,
        Operation = (sbyte)filter.Operation,
        PermissionType = (sbyte)filter.Permission,
    };

    public static CreateAclsRequest Create(IEnumerable<AclBinding> acls) => new()
    {
        Creations = [.. acls.Select(acl => new CreateAclsRequest.AclCreation
        {
            ResourceType = (sbyte)acl.ResourceType,
            ResourceName = acl.ResourceName,
            ResourcePatternType = (sbyte)acl.PatternType,
            Principal = acl.Principal,
            Host = acl.Host,
            Operation = (sbyte)acl.Operation,
            PermissionType = (sbyte)acl.Permission,
        })],
    };

    public static DeleteAclsRequest Delete(IEnumerable<AclFilter> filters) => new()
    {
        Filters = [.. filters.Select(filter => new DeleteAclsRequest.DeleteAclsFilter
        {
            ResourceTypeFilter = (sbyte)filter.ResourceType,
            ResourceNameFilter = filter.ResourceName,
            PatternTypeFilter = (sbyte)filter.PatternType,
            PrincipalFilter = filter.Principal,
            HostFilter = filter.Host,
            Operation = (sbyte)filter.Operation,
            PermissionType = (sbyte)filter.Permission,
        })],
    };

    public static Outcome<IReadOnlyList<AclBinding>> Read(DescribeAclsResponse response) =>
        Outcome.Of<IReadOnlyList<AclBinding>>(
            response.ErrorCode, response.ErrorMessage,
            [.. from resource in response.Resources
                from acl in resource.Acls
                select new AclBinding(
                    (AclResourceType)resource.ResourceType, resource.ResourceName, acl.Principal,
                    (AclOperation)acl.Operation)
                {
                    PatternType = (AclPatternType)resource.PatternType,
                    Host = acl.Host,
                    Permission = (AclPermission)acl.PermissionType,
                }]);

    // One failed deletion fails the whole filter.
    public static Outcome<IReadOnlyList<AclBinding>> Read(DeleteAclsResponse.DeleteAclsFilterResult result) =>
        result.MatchingAcls.Find(acl => acl.ErrorCode != ErrorCode.None) is { } failed
            ? Outcome.Failed<IReadOnlyList<AclBinding>>(failed.ErrorCode, failed.ErrorMessage)
            : Outcome.Of<IReadOnlyList<AclBinding>>(
                result.ErrorCode, result.ErrorMessage,
                [.. result.MatchingAcls.Select(acl => new AclBinding(
                    (AclResourceType)acl.ResourceType, acl.ResourceName, acl.Principal, (AclOperation)acl.Operation)
                {
                    PatternType = (AclPatternType)acl.PatternType,
                    Host = acl.Host,
                    Permission = (AclPermission)acl.PermissionType,
                })]);
}
