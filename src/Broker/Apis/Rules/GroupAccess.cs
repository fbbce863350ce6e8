using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Broker.Groups.Streams;
using KRaftSharp.Broker.Handlers.Discovery;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The rules for joining, describing and deleting groups of every type.</summary>
internal static class GroupAccess
{
    private const short FirstFindWithSeveralKeys = 4;
    private const short FirstFindWithShareKeys = 6;
    private const short FirstSyncWithProtocol = 5;
    private const string HiddenTopics =
        "The group has described topic(s) that the client is not authorized to describe.";

    public static ValueTask<IApiMessage?> FindCoordinator(RequestAccess access, FindCoordinatorRequest request)
    {
        return access.Version < FirstFindWithSeveralKeys ? access.PassUnless(Check(request.Key)) : access.PassAllowed(
            request.CoordinatorKeys, Check, static (FindCoordinatorResponse response) => response.Coordinators);

        Denial? Check(string key) => request.KeyType switch
        {
            FindCoordinatorHandler.Group => access.Group(AclOperation.Describe, key),
            FindCoordinatorHandler.Transaction => access.TransactionalId(AclOperation.Describe, key),
            FindCoordinatorHandler.Share when access.Version >= FirstFindWithShareKeys =>
                access.Cluster(AclOperation.ClusterAction),
            FindCoordinatorHandler.Share => new Denial(ErrorCode.InvalidRequest),
            _ => new Denial(ErrorCode.InvalidRequest).WithMessage(),
        };
    }

    public static ValueTask<IApiMessage?> Member(RequestAccess access) =>
        access.PassUnless(access.Group(AclOperation.Read, access.Request switch
        {
            JoinGroupRequest join => join.GroupId,
            HeartbeatRequest heartbeat => heartbeat.GroupId,
            LeaveGroupRequest leave => leave.GroupId,
            var other => ((StreamsGroupTopologyDescriptionUpdateRequest)other).GroupId,
        }));

    public static ValueTask<IApiMessage?> Sync(RequestAccess access, SyncGroupRequest request) => access.PassUnless(
        access.Version >= FirstSyncWithProtocol && (request.ProtocolType is null || request.ProtocolName is null)
            ? new Denial(ErrorCode.InconsistentGroupProtocol)
            : access.Group(AclOperation.Read, request.GroupId));

    public static ValueTask<IApiMessage?> Heartbeat(RequestAccess access, ConsumerGroupHeartbeatRequest request)
    {
        access.Silent.FilterTopics(AclOperation.Describe);
        return access.PassUnless(
            access.Group(AclOperation.Read, request.GroupId) ?? access.DescribeAll(request.SubscribedTopicNames));
    }

    public static ValueTask<IApiMessage?> Heartbeat(RequestAccess access, ShareGroupHeartbeatRequest request) =>
        access.PassUnless(access.Group(AclOperation.Read, request.GroupId)
            ?? (ShareHeartbeatChecks.IsMemberId(request.MemberId) ? null : new Denial(ErrorCode.InvalidRequest))
            ?? access.DescribeAll(request.SubscribedTopicNames));

    public static ValueTask<IApiMessage?> Heartbeat(RequestAccess access, StreamsGroupHeartbeatRequest request)
    {
        // The handler creates the topology's missing internal topics, and asks this filter for the permission to create
        // each.
        access.Context.TopicFilter = (topic, _) => access.CreateTopic(topic) is null;
        return access.PassUnless(access.Group(AclOperation.Read, request.GroupId)
            ?? (StreamsHeartbeatChecks.CheckTopics(request) is { } bad ? new Denial(bad.Error, bad.Message) : null)
            ?? access.DescribeAll(request.Topology?.Subtopologies.SelectMany(static part => part.SourceTopics
                .Concat(part.RepartitionSinkTopics)
                .Concat(part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(topic => topic.Name)))));
    }

    public static ValueTask<IApiMessage?> List(RequestAccess access) =>
        access.Silent.Cluster(AclOperation.Describe) is null
            ? access.Pass()
            : access.PassAsync((ListGroupsResponse response) => response.Groups.RemoveAll(
                group => access.Silent.Group(AclOperation.Describe, group.GroupId) is not null));

    public static ValueTask<IApiMessage?> Delete(RequestAccess access, DeleteGroupsRequest request) =>
        access.PassAllowed(
            request.GroupsNames, id => access.Group(AclOperation.Delete, id),
            static (DeleteGroupsResponse response) => response.Results);

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, DescribeGroupsRequest request) =>
        DescribeEach(access, request.Groups, static (DescribeGroupsResponse response) => response.Groups, group =>
        {
            group.AuthorizedOperations = Restrict(access, group.AuthorizedOperations, group.GroupId);
            return group;
        });

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, ConsumerGroupDescribeRequest request) =>
        DescribeEach(access, request.GroupIds, static (ConsumerGroupDescribeResponse all) => all.Groups, group =>
        {
            group.AuthorizedOperations = Restrict(access, group.AuthorizedOperations, group.GroupId);
            IEnumerable<string> topics = group.Members
                .SelectMany(member => member.Assignment.TopicPartitions.Concat(member.TargetAssignment.TopicPartitions))
                .Select(topic => topic.TopicName);
            return access.DescribeAll(topics) is { } denial
                ? new() { GroupId = group.GroupId, ErrorCode = denial.Error, ErrorMessage = HiddenTopics }
                : group;
        });

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, ShareGroupDescribeRequest request) =>
        DescribeEach(access, request.GroupIds, static (ShareGroupDescribeResponse all) => all.Groups, group =>
        {
            group.AuthorizedOperations = Restrict(access, group.AuthorizedOperations, group.GroupId);
            IEnumerable<string> topics =
                group.Members.SelectMany(member => member.Assignment.TopicPartitions).Select(topic => topic.TopicName);
            return access.DescribeAll(topics) is { } denial
                ? new() { GroupId = group.GroupId, ErrorCode = denial.Error, ErrorMessage = HiddenTopics }
                : group;
        });

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, StreamsGroupDescribeRequest request) =>
        DescribeEach(access, request.GroupIds, static (StreamsGroupDescribeResponse all) => all.Groups, group =>
        {
            group.AuthorizedOperations = Restrict(access, group.AuthorizedOperations, group.GroupId);
            IEnumerable<string>? topics = group.Topology?.Subtopologies?.SelectMany(static part => part.SourceTopics
                .Concat(part.RepartitionSinkTopics)
                .Concat(part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(topic => topic.Name)));
            return access.DescribeAll(topics) is { } denial
                ? new() { GroupId = group.GroupId, ErrorCode = denial.Error, ErrorMessage = HiddenTopics }
                : group;
        });

    private static ValueTask<IApiMessage?> DescribeEach<TResponse, TGroup>(
        RequestAccess access, List<string> ids, Func<TResponse, List<TGroup>> groupsOf, Func<TGroup, TGroup> filter)
        where TResponse : IApiMessage =>
        access.PassAllowed(ids, id => access.Group(AclOperation.Describe, id), groupsOf, response =>
        {
            List<TGroup> groups = groupsOf(response);
            for (int i = 0; i < groups.Count; i++)
            {
                groups[i] = filter(groups[i]);
            }
        });

    private static int Restrict(RequestAccess access, int operations, string groupId) =>
        access.Permissions.Restrict(operations, AclResourceType.Group, groupId);
}
