using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups;

/// <summary>Derives the events of a consumer, share or streams group from the records that its coordinator writes, and
/// passes them to the <see cref="GroupEvents"/>.</summary>
/// <remarks>These groups change only by the replay of records. A new member's record becomes "joined", and the record
/// of a new epoch begins a rebalance. So no code that changes such a group can forget its event.</remarks>
internal static class ReplayEvents
{
    /// <summary>Applies one record, and reports what it has changed.</summary>
    public static void Replay<T>(
        GroupEvents events, T group, ICoordinatorRecord key, ICoordinatorRecord? value,
        Action<T, ICoordinatorRecord, ICoordinatorRecord?> replay)
        where T : Group
    {
        string? defined = MemberDefinedBy(key);
        MemberFacts? before = defined is null ? null : group.FactsOf(defined);
        replay(group, key, value);
        if (defined is not null)
        {
            TellMember(events, group, before, group.FactsOf(defined));
        }
        else if (key is ConsumerGroupMetadataKey or ShareGroupMetadataKey or StreamsGroupMetadataKey)
        {
            events.BeginEpoch(group);
            if (group.IsEmpty)
            {
                events.End(group);
            }
        }
        else if (value is not null && MemberAssignedBy(key) is { } assigned)
        {
            events.Progressed(group, group.FactsOf(assigned));
            if (group.IsSettled)
            {
                events.End(group);
            }
        }
    }

    private static void TellMember(GroupEvents events, Group group, MemberFacts? before, MemberFacts? after)
    {
        if (before is null && after is not null)
        {
            events.Joined(group, after);
        }
        else if (after is not null)
        {
            events.NoteCause(
                events.CauseOf(group, after, GroupCauses.Subscription, "changed its subscription or its settings"));
        }
        else if (before is not null)
        {
            events.Removed(group, before);
        }
    }

    private static string? MemberDefinedBy(ICoordinatorRecord key) => key switch
    {
        ConsumerGroupMemberMetadataKey consumer => consumer.MemberId,
        ShareGroupMemberMetadataKey share => share.MemberId,
        StreamsGroupMemberMetadataKey streams => streams.MemberId,
        _ => null,
    };

    private static string? MemberAssignedBy(ICoordinatorRecord key) => key switch
    {
        ConsumerGroupCurrentMemberAssignmentKey consumer => consumer.MemberId,
        ShareGroupCurrentMemberAssignmentKey share => share.MemberId,
        StreamsGroupCurrentMemberAssignmentKey streams => streams.MemberId,
        _ => null,
    };
}
