using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Requests about groups of all types, their members and their offsets.</summary>
internal sealed class GroupCalls(KafkaGateway kafka)
{
    /// <summary>Lists the groups of all coordinators, sorted by id.</summary>
    public async Task<IReadOnlyList<ListedGroup>> ListAsync() => Coordinators.Join(
        await kafka.CallCoordinatorsAsync(TopicNames.ConsumerOffsets, ListAsync), group => group.Id);

    /// <summary>Returns the coordinator's list entry for a group, or null.</summary>
    public Task<ListedGroup?> FindAsync(string group) =>
        kafka.AtCoordinatorAsync(group, coordinator => FindAsync(group, coordinator));

    /// <summary>Describes a group of any type, with its members.</summary>
    /// <exception cref="AdminHttpException">The group does not exist.</exception>
    public Task<AdminGroupDescription> DescribeAsync(string group) =>
        kafka.AtCoordinatorAsync(group, coordinator => DescribeAsync(group, coordinator));

    private async Task<AdminGroupDescription> DescribeAsync(string group, int coordinator) =>
        await FindAsync(group, coordinator) is { } listed
            ? await DescribeAsync(listed)
            : throw AdminHttpException.Of(ErrorCode.GroupIdNotFound, $"Group {group} not found");

    public async Task<AdminGroupDescription> DescribeAsync(ListedGroup group) =>
        AdminHttpException.ValueOf((await DescribeAsync([group]))[0]);

    /// <summary>Describes groups of one type and one coordinator with one request.</summary>
    public Task<Outcome<AdminGroupDescription>[]> DescribeAsync(ListedGroup[] groups)
    {
        List<string> ids = [.. groups.Select(group => group.Id)];
        return groups[0].Type.ToUpperInvariant() switch
        {
            "CONSUMER" => DescribeAsync<ConsumerGroupDescribeResponse>(
                groups, new ConsumerGroupDescribeRequest { GroupIds = ids }, GroupDescriptions.Read),
            "SHARE" => DescribeAsync<ShareGroupDescribeResponse>(
                groups, new ShareGroupDescribeRequest { GroupIds = ids }, GroupDescriptions.Read),
            "STREAMS" => DescribeAsync<StreamsGroupDescribeResponse>(
                groups, new StreamsGroupDescribeRequest { GroupIds = ids }, GroupDescriptions.Read),
            _ => DescribeAsync<DescribeGroupsResponse>(
                groups, new DescribeGroupsRequest { Groups = ids }, GroupDescriptions.Read),
        };
    }

    /// <summary>The committed offsets of a group; empty for a group that never committed.</summary>
    public Task<Dictionary<(string Topic, int Partition), long>> CommittedAsync(string group) =>
        kafka.AtCoordinatorAsync(group, coordinator => CommittedAsync(group, coordinator));

    private Task<Dictionary<(string Topic, int Partition), long>> CommittedAsync(string group, int coordinator)
    {
        OffsetFetchRequest request = OffsetRequests.Fetch(group, partitions: null, requireStable: false);
        return kafka.CallAsync(coordinator, request, (OffsetFetchResponse response) =>
        {
            FetchedOffsets found = FetchedOffsets.Of(response, group)!;
            AdminHttpException.ThrowIf(found.GroupError);
            return found.Committed().ToDictionary(one => (one.Key.Topic, one.Key.Partition), one => one.Value.Offset);
        }, OffsetRequests.ManyGroups.Highest);
    }

    /// <summary>Returns the committed offsets of groups that share a coordinator, with their activity.</summary>
    public Task<List<GroupPosition>> PositionsAsync(int coordinator, IEnumerable<string> groups)
    {
        OffsetFetchRequest request = OffsetRequests.FetchAll(groups);
        request.UnknownTags = OwnMessages.CommitActivity.ToFields(true);
        return kafka.CallAsync(coordinator, request, (OffsetFetchResponse response) => (
            from one in response.Groups
            where IsFound(one.ErrorCode)
            from topic in one.Topics
            from partition in topic.Partitions
            where IsFound(partition.ErrorCode)
            select new GroupPosition(
                one.GroupId, topic.Name, partition.PartitionIndex, partition.CommittedOffset,
                Activity: OwnMessages.CommitActivity.Response.Read(partition.UnknownTags))).ToList(),
            OffsetRequests.ManyGroups.Highest);
    }

    /// <summary>Returns false for a group or topic that is deleted, or hidden from the caller.</summary>
    /// <exception cref="AdminHttpException">Its offsets cannot be read now.</exception>
    public static bool IsFound(ErrorCode error)
    {
        bool isAbsent = error is ErrorCode.GroupIdNotFound or ErrorCode.UnknownTopicOrPartition
            or ErrorCode.UnknownTopicId or ErrorCode.TopicAuthorizationFailed;
        AdminHttpException.ThrowIf(isAbsent ? ErrorCode.None : error);
        return !isAbsent;
    }

    /// <summary>Checks that the offsets of a group can be changed from outside.</summary>
    /// <exception cref="AdminHttpException">The group has members.</exception>
    public async Task RequireEmptyAsync(ListedGroup group)
    {
        if ((await DescribeAsync(group)).Members.Count > 0)
        {
            throw AdminHttpException.Of(
                group.IsShare ? ErrorCode.NonEmptyGroup : ErrorCode.UnknownMemberId, HasMembers(group.Id));
        }
    }

    /// <summary>Makes the checks of <see cref="CommitAsync"/> for a dry run.</summary>
    public async Task CheckCommitAsync(string group, AdminCaller caller)
    {
        caller.Require(Quorum.Acls.AclOperation.Read, Quorum.Acls.AclResourceType.Group, group);
        if (await FindAsync(group) is { } listed)
        {
            AdminHttpException.ThrowIf(
                listed.IsShare ? ErrorCode.GroupIdNotFound : ErrorCode.None, $"Group {group} is a share group");
            await RequireEmptyAsync(listed);
        }
    }

    /// <summary>Commits offsets as a non-member. The group must be empty.</summary>
    /// <exception cref="AdminHttpException">The group has members, or a partition is rejected.</exception>
    public async Task CommitAsync(string group, IEnumerable<((string Topic, int Partition) Key, long Offset)> offsets)
    {
        OffsetCommitRequest request = OffsetRequests.Reset(group, offsets.Select(one => KeyValuePair.Create(
            new TopicPartition(one.Key.Topic, one.Key.Partition), new OffsetAndMetadata(one.Offset))));
        await kafka.AtCoordinatorAsync(group, coordinator => kafka.CallAsync(coordinator, request, (
            OffsetCommitResponse response) =>
        {
            ErrorCode error = OffsetRequests.FirstError(response);
            AdminHttpException.ThrowIf(error, error == ErrorCode.UnknownMemberId ? HasMembers(group) : null);
            return true;
        }, OffsetRequests.ByTopicName.Highest));
    }

    public async Task DeleteAsync(string group)
    {
        DeleteGroupsRequest request = new() { GroupsNames = [group] };
        await kafka.AtCoordinatorAsync(group, coordinator => kafka.CallAsync(coordinator, request, (
            DeleteGroupsResponse response) =>
        {
            AdminHttpException.ThrowIf(response.Results[0].ErrorCode, response.Results[0].ErrorMessage);
            return true;
        }));
    }

    /// <summary>Lists the groups of one coordinator.</summary>
    public Task<ListedGroup[]> ListAsync(int broker) =>
        kafka.CallAsync(broker, new ListGroupsRequest(), (ListGroupsResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode);
            return response.Groups.Select(group => new ListedGroup(
                group.GroupId, broker, group.ProtocolType, group.GroupState,
                group.GroupType.Length == 0 ? "classic" : group.GroupType)).ToArray();
        });

    private static string HasMembers(string group) =>
        $"Group {group} has members: stop them before changing its offsets";

    private async Task<ListedGroup?> FindAsync(string group, int coordinator)
    {
        if (Array.Find(await ListAsync(coordinator), other => other.Id == group) is { } listed)
        {
            return listed;
        }

        // A broker that has not yet learned that it is the coordinator lists no group, and reports no error. A request
        // for this one group does return an error then, so ask that way before concluding that the group is missing.
        DescribeGroupsRequest request = new() { Groups = [group] };
        ErrorCode error = await kafka.CallAsync(
            coordinator, request, (DescribeGroupsResponse response) => response.Groups[0].ErrorCode);
        AdminHttpException.ThrowIf(error == ErrorCode.GroupIdNotFound ? ErrorCode.None : error);
        return Array.Find(await ListAsync(coordinator), other => other.Id == group);
    }

    private Task<Outcome<AdminGroupDescription>[]> DescribeAsync<TResponse>(
        ListedGroup[] groups, IApiMessage request,
        Func<TResponse, IEnumerable<(string Group, Outcome<GroupDescription> Outcome)>> read)
        where TResponse : class, IApiMessage => kafka.CallAsync(groups[0].Coordinator, request, (TResponse response) =>
            groups.Join(read(response), listed => listed.Id, one => one.Group, (listed, one) => Of(listed, one.Outcome))
                .ToArray());

    private static Outcome<AdminGroupDescription> Of(ListedGroup listed, Outcome<GroupDescription> outcome)
    {
        if (!outcome.IsOk)
        {
            return Outcome.Failed<AdminGroupDescription>(outcome.Error, outcome.Message);
        }

        GroupDescription group = outcome.Value;
        bool hasEpochs = group.Type != GroupType.Classic;
        return Outcome.Of(ErrorCode.None, null, new AdminGroupDescription(
            listed with { State = group.State }, group.Assignor, hasEpochs ? group.Epoch : null,
            [.. group.Members.Select(member => new AdminGroupMember(
                member.Id, member.InstanceId, member.ClientId, member.Host, hasEpochs ? member.Epoch : null,
                [.. (member.TaskPartitions ?? member.Assignment).Select(one => (one.Topic, one.Partition))]))]));
    }
}
