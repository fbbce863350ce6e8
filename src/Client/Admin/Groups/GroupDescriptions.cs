using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Converts the describe responses of each group type.</summary>
internal static class GroupDescriptions
{
    private const string ConsumerProtocol = "consumer";
    private const string Dead = "Dead";

    public static IEnumerable<(string Group, Outcome<GroupDescription> Outcome)> Read(
        DescribeGroupsResponse response) => response.Groups.Select(group => (
            group.GroupId,
            // Before version 6, an unknown group is reported as dead.
            group is { ErrorCode: ErrorCode.None, GroupState: Dead }
                ? Outcome.Failed<GroupDescription>(ErrorCode.GroupIdNotFound, $"group '{group.GroupId}' does not exist")
                : Outcome.Of(
                    group.ErrorCode, group.ErrorMessage, new GroupDescription(group.GroupId, GroupType.Classic)
                    {
                        State = group.GroupState,
                        Protocol = group.ProtocolType,
                        Assignor = group.ProtocolData,
                        Members = [.. group.Members.Select(
                            member => ClassicMember(member, group.ProtocolType == ConsumerProtocol))],
                    })));

    public static IEnumerable<(string Group, Outcome<GroupDescription> Outcome)> Read(
        ConsumerGroupDescribeResponse response) => response.Groups.Select(group => (
            group.GroupId,
            Outcome.Of(group.ErrorCode, group.ErrorMessage, new GroupDescription(group.GroupId, GroupType.Consumer)
            {
                State = group.GroupState,
                Assignor = group.AssignorName,
                Epoch = group.GroupEpoch,
                AssignmentEpoch = group.AssignmentEpoch,
                Members = [.. group.Members.Select(member => new GroupMember(
                    member.MemberId, member.ClientId, member.ClientHost)
                {
                    InstanceId = member.InstanceId,
                    RackId = member.RackId,
                    Epoch = member.MemberEpoch,
                    Subscription = [.. member.SubscribedTopicNames.Concat(
                        string.IsNullOrEmpty(member.SubscribedTopicRegex) ? [] : [member.SubscribedTopicRegex])],
                    Assignment = Partitions(member.Assignment),
                    Target = Partitions(member.TargetAssignment),
                    IsClassic = member.MemberType == 0,
                })],
            })));

    public static IEnumerable<(string Group, Outcome<GroupDescription> Outcome)> Read(
        ShareGroupDescribeResponse response) => response.Groups.Select(group => (
            group.GroupId,
            Outcome.Of(group.ErrorCode, group.ErrorMessage, new GroupDescription(group.GroupId, GroupType.Share)
            {
                State = group.GroupState,
                Assignor = group.AssignorName,
                Epoch = group.GroupEpoch,
                AssignmentEpoch = group.AssignmentEpoch,
                Members = [.. group.Members.Select(member => new GroupMember(
                    member.MemberId, member.ClientId, member.ClientHost)
                {
                    RackId = member.RackId,
                    Epoch = member.MemberEpoch,
                    Subscription = member.SubscribedTopicNames,
                    Assignment = [.. from topic in member.Assignment.TopicPartitions
                                     from partition in topic.Partitions
                                     select new TopicPartition(topic.TopicName, partition)],
                })],
            })));

    public static IEnumerable<(string Group, Outcome<GroupDescription> Outcome)> Read(
        StreamsGroupDescribeResponse response) => response.Groups.Select(group => (
            group.GroupId,
            Outcome.Of(group.ErrorCode, group.ErrorMessage, new GroupDescription(group.GroupId, GroupType.Streams)
            {
                State = group.GroupState,
                Assignor = group.AssignorName ?? "",
                Epoch = group.GroupEpoch,
                AssignmentEpoch = group.AssignmentEpoch,
                Members = [.. group.Members.Select(member => new GroupMember(
                    member.MemberId, member.ClientId, member.ClientHost)
                {
                    InstanceId = member.InstanceId,
                    RackId = member.RackId,
                    Epoch = member.MemberEpoch,
                    Subscription = [.. (group.Topology?.Subtopologies ?? []).SelectMany(
                        subtopology => subtopology.SourceTopics)],
                    Assignment = Tasks(member.Assignment),
                    Target = Tasks(member.TargetAssignment),
                    TaskPartitions =
                    [
                        .. from task in Tasks(member.Assignment)
                           join part in @group.Topology?.Subtopologies ?? [] on task.Topic equals part.SubtopologyId
                           from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(one => one.Name))
                           select new TopicPartition(topic, task.Partition),
                    ],
                })],
            })));

    private static GroupMember ClassicMember(DescribeGroupsResponse.DescribedGroupMember member, bool isConsumer)
    {
        GroupMember plain = new(member.MemberId, member.ClientId, member.ClientHost)
        {
            InstanceId = member.GroupInstanceId,
        };
        return isConsumer
            ? plain with
            {
                Assignment = Partitions(Decode<ConsumerProtocolAssignment>(member.MemberAssignment)),
                Subscription = Decode<ConsumerProtocolSubscription>(member.MemberMetadata).Topics,
            }
            : plain;
    }

    // Members can write any bytes, so malformed data is treated as empty.
    private static T Decode<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IMessage, new()
    {
        T message = new();
        return VersionPrefixCodec.TryDecodeLenient(bytes, message, out _, out _) ? message : new T();
    }

    private static List<TopicPartition> Partitions(ConsumerProtocolAssignment assignment) =>
        [.. from topic in assignment.AssignedPartitions
            from partition in topic.Partitions
            select new TopicPartition(topic.Topic, partition)];

    private static List<TopicPartition> Partitions(ConsumerGroupDescribeResponse.Assignment assignment) =>
        [.. from topic in assignment.TopicPartitions
            from partition in topic.Partitions
            select new TopicPartition(topic.TopicName, partition)];

    private static List<TopicPartition> Tasks(StreamsGroupDescribeResponse.Assignment assignment) =>
        [.. from task in assignment.ActiveTasks
            from partition in task.Partitions
            select new TopicPartition(task.SubtopologyId, partition)];
}
