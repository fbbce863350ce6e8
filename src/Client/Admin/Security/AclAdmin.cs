using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Reads and changes ACLs (KIP-140).</summary>
/// <remarks>Brokers without an authorizer return <see cref="ErrorCode.SecurityDisabled"/>.</remarks>
public sealed class AclAdmin
{
    private readonly AdminCalls _calls;

    internal AclAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns the ACLs that match a filter.</summary>
    public Task<IReadOnlyList<AclBinding>> DescribeAsync(
        AclFilter filter, CancellationToken cancellation = default) =>
        _calls.AnyAsync<DescribeAclsResponse, IReadOnlyList<AclBinding>>(
            AclMessages.Describe(filter), AclMessages.Read, cancellation);

    /// <summary>Adds ACLs. Adding an existing ACL succeeds.</summary>
    public Task<IReadOnlyDictionary<AclBinding, Outcome>> CreateAsync(
        IEnumerable<AclBinding> acls, CancellationToken cancellation = default) => _calls.EachAsync(
            acls,
            new ItemCall<AclBinding, bool, CreateAclsResponse>(
                new AnyRoute<AclBinding>(),
                AclMessages.Create,
                (response, requested) => requested.Zip(
                    response.Results, (acl, result) => (acl, Items.Done(result.ErrorCode, result.ErrorMessage)))),
            cancellation).WithoutValuesAsync();

    /// <summary>Deletes the ACLs that filters match.</summary>
    /// <returns>The deleted ACLs of each filter.</returns>
    public Task<IReadOnlyDictionary<AclFilter, Outcome<IReadOnlyList<AclBinding>>>> DeleteAsync(
        IEnumerable<AclFilter> filters, CancellationToken cancellation = default) => _calls.EachAsync(
            filters,
            new ItemCall<AclFilter, IReadOnlyList<AclBinding>, DeleteAclsResponse>(
                new AnyRoute<AclFilter>(),
                AclMessages.Delete,
                (response, requested) =>
                    requested.Zip(response.FilterResults, (filter, result) => (filter, AclMessages.Read(result)))),
            cancellation);
}
