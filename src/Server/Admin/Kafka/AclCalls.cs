using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Reads and changes ACLs through Kafka requests, so it works with any authorizer.</summary>
internal sealed class AclCalls(KafkaGateway kafka)
{
    /// <summary>Returns the entries that match a filter.</summary>
    /// <exception cref="AdminHttpException">The brokers have no authorizer, or the filter is invalid.</exception>
    public Task<IReadOnlyList<AclEntry>> DescribeAsync(AclFilter filter)
    {
        DescribeAclsRequest request = new()
        {
            ResourceTypeFilter = filter.ResourceType,
            ResourceNameFilter = filter.ResourceName,
            PatternTypeFilter = filter.PatternType,
            PrincipalFilter = filter.Principal,
            HostFilter = filter.Host,
            Operation = filter.Operation,
            PermissionType = filter.Permission,
        };
        return kafka.CallAnyAsync<DescribeAclsResponse, IReadOnlyList<AclEntry>>(request, response =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode, response.ErrorMessage);
            return [.. from resource in response.Resources
                       from acl in resource.Acls
                       select new AclEntry(
                           resource.ResourceType, resource.ResourceName, resource.PatternType, acl.Principal, acl.Host,
                           acl.Operation, acl.PermissionType)];
        });
    }

    /// <exception cref="AdminHttpException">An entry was rejected. Others may have been created.</exception>
    public Task CreateAsync(IEnumerable<AclEntry> entries)
    {
        CreateAclsRequest request = new()
        {
            Creations = [.. entries.Select(entry => new CreateAclsRequest.AclCreation
            {
                ResourceType = entry.ResourceType,
                ResourceName = entry.ResourceName,
                ResourcePatternType = entry.PatternType,
                Principal = entry.Principal,
                Host = entry.Host,
                Operation = entry.Operation,
                PermissionType = entry.PermissionType,
            })],
        };
        return kafka.CallAnyAsync(request, (CreateAclsResponse response) =>
        {
            response.Results.ForEach(result => AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage));
            return true;
        });
    }

    /// <summary>Deletes and returns the entries that match a filter.</summary>
    public Task<IReadOnlyList<AclEntry>> DeleteAsync(AclFilter filter)
    {
        DeleteAclsRequest request = new()
        {
            Filters =
            [
                new DeleteAclsRequest.DeleteAclsFilter
                {
                    ResourceTypeFilter = filter.ResourceType,
                    ResourceNameFilter = filter.ResourceName,
                    PatternTypeFilter = filter.PatternType,
                    PrincipalFilter = filter.Principal,
                    HostFilter = filter.Host,
                    Operation = filter.Operation,
                    PermissionType = filter.Permission,
                },
            ],
        };
        return kafka.CallAnyAsync<DeleteAclsResponse, IReadOnlyList<AclEntry>>(request, response =>
        {
            var result = response.FilterResults[0];
            AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
            result.MatchingAcls.ForEach(acl => AdminHttpException.ThrowIf(acl.ErrorCode, acl.ErrorMessage));
            return result.MatchingAcls.ConvertAll(acl => new AclEntry(
                acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation,
                acl.PermissionType));
        });
    }
}

/// <summary>An ACL filter with the protocol's numeric codes. Null matches any value.</summary>
internal readonly record struct AclFilter(
    sbyte ResourceType, string? ResourceName, sbyte PatternType, string? Principal, string? Host, sbyte Operation,
    sbyte Permission);
