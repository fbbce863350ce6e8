using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Reads and changes ACLs through Kafka requests, so it works with any authorizer.</summary>
internal sealed class AclCalls(KafkaGateway kafka)
{
    /// <summary>Returns the entries that match a filter.</summary>
    /// <exception cref="AdminHttpException">The brokers have no authorizer, or the filter is invalid.</exception>
    public Task<IReadOnlyList<AclBinding>> DescribeAsync(AclFilter filter) => kafka.CallAnyAsync(
        AclMessages.Describe(filter),
        (DescribeAclsResponse response) => AdminHttpException.ValueOf(AclMessages.Read(response)));

    /// <exception cref="AdminHttpException">An entry was rejected. Others may have been created.</exception>
    public async Task CreateAsync(IEnumerable<AclBinding> entries, bool isDryRun)
    {
        await RequireAuthorizerAsync(isDryRun);
        await kafka.CallAnyAsync(AclMessages.Create(entries), (CreateAclsResponse response) =>
        {
            response.Results.ForEach(result => AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage));
            return true;
        }, isDryRun);
    }

    /// <summary>Deletes and returns the entries that match a filter.</summary>
    public async Task<IReadOnlyList<AclBinding>> DeleteAsync(AclFilter filter, bool isDryRun)
    {
        await RequireAuthorizerAsync(isDryRun);
        return await kafka.CallAnyAsync(
            AclMessages.Delete([filter]),
            (DeleteAclsResponse response) => AdminHttpException.ValueOf(AclMessages.Read(response.FilterResults[0])),
            isDryRun);
    }

    // A broker without an authorizer rejects a real change before it reaches the controller. A dry run uses only the
    // controller's logic, so it sends a describe request to get the same error.
    private Task RequireAuthorizerAsync(bool isDryRun) =>
        isDryRun ? DescribeAsync(new AclFilter { ResourceType = AclResourceType.Cluster }) : Task.CompletedTask;
}
