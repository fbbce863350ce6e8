using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>Computes a group's next target assignment, including one member's pending update.</summary>
internal static class StreamsTargets
{
    /// <param name="updated">The member that a heartbeat changes; null for none.</param>
    /// <param name="replaced">The former static member whose place the updated member takes, or null.</param>
    /// <param name="records">Receives the records of the changes.</param>
    /// <returns>The new target of the updated member.</returns>
    public static TaskAssignment Compute(
        StreamsGroup group, int epoch, StreamsMember? updated, StreamsMember? replaced, ConfiguredTopology topology,
        ImmutableSortedDictionary<string, string> configs, long nowMs, List<CoordinatorRecord> records)
    {
        SortedDictionary<string, StreamsMember> members = new(StringComparer.Ordinal);
        foreach (StreamsMember member in group.Members.Values)
        {
            members[member.Id] = member;
        }

        if (replaced is not null)
        {
            members.Remove(replaced.Id);
        }

        if (updated is not null)
        {
            members[updated.Id] = updated;
        }

        string[] order = [.. JavaHashOrder.Of(members.Keys)];
        IReadOnlyDictionary<string, TaskAssignment> targets = topology is { IsReady: true, Subtopologies: { } parts }
            ? StickyTaskAssignor.Assign(new TaskAssignmentInput(
                [.. order.Select(id => new TaskAssignmentInput.Member(
                    id, members[id].ProcessId, members[id].Assigned, group.Soft.OffsetsOf(id).Positions))],
                parts, StreamsGroupOptions.StandbyReplicasOf(configs)))
            : order.ToDictionary(id => id, _ => TaskAssignment.Empty, StringComparer.Ordinal);
        foreach (string id in order)
        {
            if (!targets[id].Equals(TargetOf(group, id, updated, replaced)))
            {
                records.Add(StreamsRecords.Target(group.Id, id, targets[id]));
            }
        }

        records.Add(StreamsRecords.TargetEpoch(group.Id, epoch, nowMs));
        return updated is null ? TaskAssignment.Empty : targets[updated.Id];
    }

    /// <summary>Returns the current target, or null if the member never had one.</summary>
    public static TaskAssignment? TargetOf(
        StreamsGroup group, string memberId, StreamsMember? updated, StreamsMember? replaced) =>
        replaced is not null && memberId == updated?.Id
            ? group.Targets.GetValueOrDefault(replaced.Id) ?? TaskAssignment.Empty
            : group.Targets.GetValueOrDefault(memberId);
}
