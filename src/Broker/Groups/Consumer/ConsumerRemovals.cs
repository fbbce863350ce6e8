using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Core;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Removes members that leave or are fenced, and downgrades the group when only classic members
/// remain.</summary>
/// <param name="adopt">Replaces the replayed group with the given classic group.</param>
internal sealed class ConsumerRemovals(
    GroupServices services, ConsumerEpochs epochs, ConsumerTimers timers, ClassicRebalances rebalances,
    Action<ClassicGroup> adopt)
{
    /// <param name="committed">Runs when the removal is committed.</param>
    public CoordinatorDecision Remove(
        ConsumerGroup group, IReadOnlyCollection<ConsumerMember> leaving, Action? committed = null)
    {
        ConsumerDraft draft = new(group);
        if (leaving.Count == 0)
        {
            return new CoordinatorDecision([]) { Committed = committed };
        }

        if (GroupConversion.MayDowngrade(group, leaving, services.Options))
        {
            return Downgrade(draft, leaving, committed);
        }

        foreach (ConsumerMember member in leaving)
        {
            draft.Add(ConsumerRecords.MemberTombstones(group.Id, member.Id));
        }

        epochs.Refresh(draft, isChanged: true);
        if (draft.Group.IsEmpty)
        {
            draft.Add(ConsumerRecords.TargetEpoch(group.Id, draft.Group.Epoch, 0));
        }

        return new CoordinatorDecision(draft.Records)
        {
            Appended = () => Cancel(group.Id, leaving),
            Committed = committed,
        };
    }

    /// <summary>Converts the group to a classic group. All remaining members must be classic.</summary>
    /// <remarks>The members must rejoin, because one of them has to watch the topics as their leader.</remarks>
    public CoordinatorDecision Downgrade(
        ConsumerDraft draft, IReadOnlyCollection<ConsumerMember> leaving, Action? committed)
    {
        ConsumerGroup group = draft.Group;
        rebalances.Events.ExpectConversion();
        ClassicGroup classic = GroupConversion.Downgrade(group, leaving, services.Image().Topics, services.WallClockMs);
        return new CoordinatorDecision([.. draft.Records, .. group.Tombstones(), classic.Record()])
        {
            Appended = () =>
            {
                Cancel(group.Id, group.Members.Values);
                adopt(classic);
                rebalances.Resume(classic);
                rebalances.Prepare(classic, rebalances.Events.NotedCause ?? RebalanceCause.Coordinator);
            },
            Committed = committed,
        };
    }

    private void Cancel(string groupId, IEnumerable<ConsumerMember> members)
    {
        foreach (ConsumerMember member in members)
        {
            timers.Cancel(groupId, member.Id);
        }
    }
}
