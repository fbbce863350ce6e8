using System.Collections.Immutable;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Finds and validates the consumer group member that sent a request.</summary>
internal static class ConsumerMembers
{
    /// <summary>Finds an existing member.</summary>
    public static GroupError? Resolve(
        ConsumerGroup group, string memberId, string? instanceId, out ConsumerMember? member)
    {
        member = null;
        if (instanceId is not null)
        {
            if (group.StaticMemberId(instanceId) is not { } owner)
            {
                return new GroupError(ErrorCode.UnknownMemberId, $"Instance id {instanceId} is unknown.");
            }

            if (owner != memberId)
            {
                return new GroupError(
                    ErrorCode.FencedInstanceId,
                    $"Static member {memberId} with instance id {instanceId} was fenced by member {owner}.");
            }
        }

        member = group.Members.GetValueOrDefault(memberId);
        return member is null ? GroupError.UnknownMember(memberId, group.Id) : null;
    }

    /// <summary>Finds an existing member and validates its epoch.</summary>
    public static GroupError? Resolve(
        ConsumerGroup group, ConsumerGroupHeartbeatRequest request, out ConsumerMember? member) =>
        Resolve(group, request.MemberId, request.InstanceId, out member) ?? CheckEpoch(member!, request);

    /// <summary>Finds or creates a joining member. A static member replaces the owner of its instance id if the owner
    /// has left or either uses the classic protocol.</summary>
    /// <param name="before">The member's previous state or the replaced member. Null for a new member.</param>
    /// <param name="known">The member state to apply the request to.</param>
    public static GroupError? Join(
        ConsumerDraft draft, string memberId, string? instanceId, bool isClassic, out ConsumerMember? before,
        out ConsumerMember known)
    {
        ConsumerGroup group = draft.Group;
        known = new ConsumerMember(memberId);
        if (group.StaticMemberId(instanceId) is not { } owner)
        {
            before = group.Members.GetValueOrDefault(memberId);
            known = before ?? known;
            return null;
        }

        before = group.Members[owner];
        if (owner == memberId && before.Epoch != ConsumerMember.LeftEpoch)
        {
            // The member that has this instance id joins again itself, because it has lost a response or was fenced.
            known = before;
            return null;
        }

        if (!isClassic && !before.IsClassic && before.Epoch != ConsumerMember.LeftEpoch)
        {
            return new GroupError(
                ErrorCode.UnreleasedInstanceId,
                $"Static member {memberId} with instance id {instanceId} cannot join the group because the instance id "
                + $"is owned by {owner} member.");
        }

        known = before with { Id = memberId, Epoch = 0, PreviousEpoch = 0 };
        ImmutableSortedSet<TopicIdPartition> target = group.TargetOf(owner);
        draft.Add(ConsumerRecords.MemberTombstones(group.Id, owner));
        draft.Add(ConsumerRecords.Member(group.Id, known));
        draft.Add(ConsumerRecords.Target(group.Id, memberId, target));
        draft.Add(ConsumerRecords.Current(group.Id, known));
        return null;
    }

    /// <summary>Rejects a new member if the group is full.</summary>
    public static GroupError? CheckCapacity(ConsumerGroup group, string memberId, string? instanceId, int limit) =>
        group.StaticMemberId(instanceId) is not null || group.Members.ContainsKey(memberId)
            || group.Members.Count < limit
            ? null
            : GroupError.Full("consumer", limit);

    /// <summary>Returns the partitions that the member reports as owned, or null if the request omits them.</summary>
    public static ImmutableSortedSet<TopicIdPartition>? Owned(ConsumerGroupHeartbeatRequest request) =>
        request.TopicPartitions?.SelectMany(topic => topic.Partitions.Select(
            index => new TopicIdPartition(topic.TopicId, index))).ToImmutableSortedSet();

    private static GroupError? CheckEpoch(ConsumerMember member, ConsumerGroupHeartbeatRequest request)
    {
        int reported = request.MemberEpoch;
        if (reported == member.Epoch || (reported < member.Epoch && reported == member.PreviousEpoch
            && Owned(request) is { } owned && owned.IsSubsetOf(member.Assigned)))
        {
            return null;
        }

        return GroupError.Fenced("consumer", reported, member.Epoch);
    }
}
