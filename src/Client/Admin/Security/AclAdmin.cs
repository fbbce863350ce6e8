using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Network;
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

    /// <summary>Returns the operations that this client may perform on each topic (KIP-430). It needs only DESCRIBE on
    /// the topic, and works without an authorizer too.</summary>
    public Task<IReadOnlyDictionary<string, Outcome<IReadOnlySet<AclOperation>>>> AllowedOnTopicsAsync(
        IEnumerable<string> names, CancellationToken cancellation = default) => _calls.EachAsync(
            names,
            new ItemCall<string, IReadOnlySet<AclOperation>, MetadataResponse>(
                new AnyRoute<string>(),
                requested => new MetadataRequest
                {
                    Topics = [.. requested.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name })],
                    AllowAutoTopicCreation = false,
                    IncludeTopicAuthorizedOperations = true,
                },
                (response, _) => response.Topics.Select(
                    topic => (topic.Name!, Allowed(topic.ErrorCode, topic.TopicAuthorizedOperations)))),
            cancellation);

    /// <summary>Returns the operations that this client may perform on a group, which need not exist.</summary>
    /// <exception cref="KafkaException">The client may not even describe the group.</exception>
    public async Task<IReadOnlySet<AclOperation>> AllowedOnGroupAsync(
        string group, CancellationToken cancellation = default) => (await _calls.EachAsync(
            [group],
            new ItemCall<string, IReadOnlySet<AclOperation>, DescribeGroupsResponse>(
                new CoordinatorRoute(_calls.Cluster, CoordinatorKind.Group),
                _ => new DescribeGroupsRequest { Groups = [group], IncludeAuthorizedOperations = true },
                (response, _) => response.Groups.Select(
                    one => (one.GroupId, Allowed(one.ErrorCode, one.AuthorizedOperations))))
            {
                Versions = new VersionRange(3, 5), // later versions have only an error for a group that does not exist
            },
            cancellation).NoContext())[group].Value;

    /// <param name="bits">A bit for each allowed operation. A broker that does not report them refuses none.</param>
    private static Outcome<IReadOnlySet<AclOperation>> Allowed(ErrorCode error, int bits) =>
        Outcome.Of<IReadOnlySet<AclOperation>>(error, null, Enum.GetValues<AclOperation>().Where(
            one => one > AclOperation.All && (bits == int.MinValue || (bits & (1 << (int)one)) != 0)).ToHashSet());
}
