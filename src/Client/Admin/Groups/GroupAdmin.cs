using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using GroupOffsets = System.Collections.Generic.IReadOnlyDictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>;

namespace KRaftSharp.Client.Admin;

/// <summary>Admin operations on groups of every type and on committed offsets.</summary>
/// <remarks>Requests go to the group's coordinator and follow it when it moves.</remarks>
public sealed class GroupAdmin
{
    private const int ParallelGroups = 32;

    private readonly AdminCalls _calls;

    internal GroupAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Lists the groups of all brokers, sorted by id.</summary>
    /// <param name="states">The states to include (KIP-518); null for all.</param>
    /// <param name="types">The types to include (KIP-848); null for all.</param>
    /// <exception cref="KafkaException">The list would be incomplete: a request to a broker failed, or some groups
    /// have no coordinator.</exception>
    public async Task<IReadOnlyList<GroupListing>> ListAsync(
        IEnumerable<string>? states = null, IEnumerable<GroupType>? types = null,
        CancellationToken cancellation = default)
    {
        (await CheckCoordinatorsAsync(cancellation).NoContext()).ThrowIfFailed();
        return await ListAvailableAsync(states, types, cancellation).NoContext();
    }

    internal Task<Outcome> CheckCoordinatorsAsync(CancellationToken cancellation = default) =>
        Coordinators.CheckAsync(_calls, Coordinators.GroupsTopic, cancellation);

    /// <summary>Lists only the groups that have a coordinator now.</summary>
    internal async Task<IReadOnlyList<GroupListing>> ListAvailableAsync(
        IEnumerable<string>? states = null, IEnumerable<GroupType>? types = null,
        CancellationToken cancellation = default)
    {
        IReadOnlyDictionary<int, Outcome<List<GroupListing>>> found = await _calls.EachAsync(
            await _calls.BrokerIdsAsync(cancellation).NoContext(),
            new ItemCall<int, List<GroupListing>, ListGroupsResponse>(
                new BrokerRoute<int>(_calls.Cluster, id => id),
                _ => new ListGroupsRequest
                {
                    StatesFilter = [.. states ?? []],
                    TypesFilter = [.. (types ?? []).Select(GroupRequests.NameOf)],
                },
                (response, requested) => [(requested[0], Outcome.Of(
                    response.ErrorCode, null, GroupRequests.Listings(response, requested[0])))]),
            cancellation).NoContext();
        return Coordinators.Join(found.Values.Select(result => result.Value), group => group.Id);
    }

    /// <summary>Describes groups of any type and their members.</summary>
    /// <remarks>The result of an unknown group is <see cref="ErrorCode.GroupIdNotFound"/>.</remarks>
    public async Task<IReadOnlyDictionary<string, Outcome<GroupDescription>>> DescribeAsync(
        IEnumerable<string> ids, CancellationToken cancellation = default)
    {
        var listed = await ListAvailableAsync(cancellation: cancellation).NoContext();
        Dictionary<string, GroupType> types = listed.ToDictionary(
            group => group.Id, group => group.Type, StringComparer.Ordinal);
        IReadOnlyDictionary<string, Outcome<GroupDescription>>[] parts = await Task.WhenAll(
            ids.Distinct(StringComparer.Ordinal).GroupBy(id => types.GetValueOrDefault(id, GroupType.Classic)).Select(
                group => DescribeAsync(group, group.Key, cancellation))).NoContext();
        return parts.SelectMany(part => part).ToDictionary();
    }

    /// <summary>Describes groups of one type and their members.</summary>
    public Task<IReadOnlyDictionary<string, Outcome<GroupDescription>>> DescribeAsync(
        IEnumerable<string> ids, GroupType type, CancellationToken cancellation = default) => type switch
        {
            GroupType.Consumer => EachGroupAsync<GroupDescription, ConsumerGroupDescribeResponse>(
                ids, requested => new ConsumerGroupDescribeRequest { GroupIds = [.. requested] },
                GroupDescriptions.Read, cancellation),
            GroupType.Share => EachGroupAsync<GroupDescription, ShareGroupDescribeResponse>(
                ids, requested => new ShareGroupDescribeRequest { GroupIds = [.. requested] },
                GroupDescriptions.Read, cancellation),
            GroupType.Streams => EachGroupAsync<GroupDescription, StreamsGroupDescribeResponse>(
                ids, requested => new StreamsGroupDescribeRequest { GroupIds = [.. requested] },
                GroupDescriptions.Read, cancellation),
            _ => EachGroupAsync<GroupDescription, DescribeGroupsResponse>(
                ids, requested => new DescribeGroupsRequest { Groups = [.. requested] },
                GroupDescriptions.Read, cancellation),
        };

    /// <summary>Returns how far a group of any type is behind, in all and in each partition.</summary>
    /// <remarks>The lag counts offsets, as Kafka's tools do. So it includes the markers of transactions, and records
    /// that were aborted or removed by compaction.</remarks>
    /// <exception cref="KafkaException">The group does not exist, or its offsets cannot be read.</exception>
    public async Task<LagDescription> DescribeLagAsync(string group, CancellationToken cancellation = default)
    {
        GroupDescription found = await DescribeAsync([group], cancellation).SingleValueAsync().NoContext();
        return new(Array.FindAll(
            await new LagCall(_calls, cancellation).OfAsync(found).NoContext(), partition => !partition.IsDeleted));
    }

    /// <summary>Deletes empty groups and their offsets.</summary>
    public Task<IReadOnlyDictionary<string, Outcome>> DeleteAsync(
        IEnumerable<string> ids, CancellationToken cancellation = default) =>
        EachGroupAsync<bool, DeleteGroupsResponse>(
            ids,
            requested => new DeleteGroupsRequest { GroupsNames = [.. requested] },
            response => response.Results.Select(
                result => (result.GroupId, Items.Done(result.ErrorCode, result.ErrorMessage))),
            cancellation).WithoutValuesAsync();

    /// <summary>Returns the committed offsets of a group.</summary>
    /// <param name="group">The group id. An unknown group has no offsets.</param>
    /// <param name="partitions">The partitions to include; null for all.</param>
    /// <param name="requireStable">True to wait for the offsets of open transactions (KIP-447).</param>
    /// <returns>An entry for each partition that has a committed offset.</returns>
    /// <exception cref="KafkaException">The coordinator rejected the request.</exception>
    public async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> ListOffsetsAsync(
        string group, IReadOnlyCollection<TopicPartition>? partitions = null, bool requireStable = false,
        CancellationToken cancellation = default) =>
        (await OffsetsOfAsync(
            [GroupRequests.Unlisted(group)], _ => partitions, requireStable, cancellation).NoContext())[group].Value;

    /// <summary>Commits offsets for a group without members.</summary>
    /// <remarks>If the group has members, the result is <see cref="ErrorCode.UnknownMemberId"/>.</remarks>
    public async Task<IReadOnlyDictionary<TopicPartition, Outcome>> AlterOffsetsAsync(
        string group, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets,
        CancellationToken cancellation = default) => await _calls.EachAsync(
            offsets.Keys,
            new ItemCall<TopicPartition, bool, OffsetCommitResponse>(
                new GroupRoute<TopicPartition>(_calls.Cluster, group),
                requested => OffsetRequests.Reset(group, requested.ToDictionary(key => key, key => offsets[key])),
                (response, _) =>
                    from topic in response.Topics
                    from partition in topic.Partitions
                    select (
                        new TopicPartition(topic.Name, partition.PartitionIndex), Items.Done(partition.ErrorCode)))
            {
                Versions = OffsetRequests.ByTopicName,
            },
            cancellation).WithoutValuesAsync().NoContext();

    /// <summary>Deletes a group's committed offsets for the given partitions (KIP-496).</summary>
    /// <remarks>Fails for topics that a member is subscribed to.</remarks>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome>> DeleteOffsetsAsync(
        string group, IEnumerable<TopicPartition> partitions, CancellationToken cancellation = default) =>
        _calls.EachAsync(
            partitions,
            new ItemCall<TopicPartition, bool, OffsetDeleteResponse>(
                new GroupRoute<TopicPartition>(_calls.Cluster, group),
                requested => OffsetRequests.Delete(group, requested),
                (response, requested) => response.ErrorCode != ErrorCode.None
                    ? requested.Select(key => (key, Items.Done(response.ErrorCode)))
                    : from topic in response.Topics
                      from partition in topic.Partitions
                      select (
                          new TopicPartition(topic.Name, partition.PartitionIndex),
                          Items.Done(partition.ErrorCode))),
            cancellation).WithoutValuesAsync();

    /// <summary>Removes members from a classic group (KIP-345). A member that still runs can rejoin.</summary>
    public Task<IReadOnlyDictionary<MemberToRemove, Outcome>> RemoveMembersAsync(
        string group, IEnumerable<MemberToRemove> members, string? reason = null,
        CancellationToken cancellation = default) => _calls.EachAsync(
            members,
            new ItemCall<MemberToRemove, bool, LeaveGroupResponse>(
                new GroupRoute<MemberToRemove>(_calls.Cluster, group),
                requested => new LeaveGroupRequest
                {
                    GroupId = group,
                    Members = [.. requested.Select(member => new LeaveGroupRequest.MemberIdentity
                    {
                        MemberId = member.MemberId,
                        GroupInstanceId = member.InstanceId,
                        Reason = reason,
                    })],
                },
                (response, requested) => response.ErrorCode != ErrorCode.None
                    ? requested.Select(key => (key, Items.Done(response.ErrorCode)))
                    : requested.Zip(response.Members, (key, member) => (key, Items.Done(member.ErrorCode))))
            {
                Versions = GroupRequests.BatchLeaveVersions,
            },
            cancellation).WithoutValuesAsync();

    /// <summary>Reads the offsets of many groups, with one request to each coordinator that allows it (KIP-709).
    /// </summary>
    internal async Task<Dictionary<string, Outcome<GroupOffsets>>> OffsetsOfAsync(
        GroupListing[] groups, Func<string, IReadOnlyCollection<TopicPartition>?> partitionsOf, bool requireStable,
        CancellationToken cancellation)
    {
        ItemCall<string, GroupOffsets, OffsetFetchResponse> many = new(
            GroupRequests.RouteOf(_calls, groups),
            ids => new OffsetFetchRequest
            {
                RequireStable = requireStable,
                Groups = [.. ids.SelectMany(id => OffsetRequests.Fetch(id, partitionsOf(id), requireStable).Groups)],
            },
            (response, ids) => ids.Select(id => (id, Committed(FetchedOffsets.Of(response, id), id))))
        {
            Versions = OffsetRequests.ManyGroups,
        };
        var results = (await _calls.EachAsync(groups.Select(one => one.Id), many, cancellation).NoContext())
            .ToDictionary();
        foreach (GroupListing[] some in
            groups.Where(one => results[one.Id].Error == ErrorCode.UnsupportedVersion).Chunk(ParallelGroups))
        {
            var singles = await Task.WhenAll(some.Select(OneAsync)).NoContext();
            foreach ((string id, var result) in singles.SelectMany(one => one))
            {
                results[id] = result;
            }
        }

        return results;

        Task<IReadOnlyDictionary<string, Outcome<GroupOffsets>>> OneAsync(GroupListing group) => _calls.EachAsync(
            [group.Id],
            many with
            {
                Route = GroupRequests.RouteOf(_calls, [group]),
                BuildRequest = _ => OffsetRequests.FetchOne(group.Id, partitionsOf(group.Id), requireStable),
                Versions = OffsetRequests.OneGroup,
                Read = (response, _) => [(group.Id, Committed(FetchedOffsets.Of(response), group.Id))],
            },
            cancellation);
    }

    // The first error fails the whole call, because a partial result would look complete.
    private static Outcome<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> Committed(
        FetchedOffsets? found, string group)
    {
        if (found is null)
        {
            return Outcome.Failed<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>>(
                ErrorCode.UnknownServerError, $"the response omits group '{group}'");
        }

        ErrorCode error = found.GroupError;
        return Outcome.Of(
            error == ErrorCode.None ? found.PartitionErrors.FirstOrDefault() : error, null, found.Committed());
    }

    private Task<IReadOnlyDictionary<string, Outcome<TValue>>> EachGroupAsync<TValue, TResponse>(
        IEnumerable<string> ids,
        Func<IReadOnlyList<string>, IApiMessage> buildRequest,
        Func<TResponse, IEnumerable<(string, Outcome<TValue>)>> read,
        CancellationToken cancellation)
        where TResponse : class, IApiMessage => _calls.EachAsync(
            ids,
            new ItemCall<string, TValue, TResponse>(
                new CoordinatorRoute(_calls.Cluster, CoordinatorKind.Group), buildRequest, (response, _) =>
                    read(response)),
            cancellation);
}
