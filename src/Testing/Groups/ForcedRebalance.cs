using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using GroupDescription = KRaftSharp.Client.Admin.GroupDescription;

namespace KRaftSharp.Testing.Groups;

/// <summary>Starts a rebalance by calling the group coordinator directly, because the Kafka protocol has no request for
/// that.</summary>
internal static class ForcedRebalance
{
    private static readonly RebalanceCause Cause = new(GroupCauses.Requested, "the test asked for it");

    /// <summary>True if the members keep their partitions while they join again.</summary>
    public static bool KeepsPartitions(GroupDescription group) =>
        group.Assignor.StartsWith("cooperative", StringComparison.Ordinal);

    /// <summary>Makes the members of a classic group join again. Those of a consumer group are told to give up their
    /// partitions: with the same assignment, they would notice nothing.</summary>
    /// <returns>False if the node is not the group's coordinator.</returns>
    public static Task<bool> RevokeAsync(GroupCoordinator coordinator, string id) => RunAsync(coordinator, id, shard =>
        shard.Find(id) switch
        {
            ClassicGroup classic => shard.Rebalances.Begin(classic, Cause),
            ConsumerGroup group => new CoordinatorDecision(
            [
                NextEpoch(group),
                .. group.Members.Keys.Select(member => ConsumerRecords.Target(id, member, [])),
                ConsumerRecords.TargetEpoch(id, group.Epoch + 1, timestampMs: 0),
            ]),
            _ => CoordinatorDecision.Nothing,
        });

    /// <summary>Has the next heartbeat compute a new assignment for a consumer group.</summary>
    /// <returns>False if the node is not the group's coordinator.</returns>
    public static Task<bool> AssignAsync(GroupCoordinator coordinator, string id) => RunAsync(coordinator, id, shard =>
        shard.Find(id) is ConsumerGroup group
            ? new CoordinatorDecision([NextEpoch(group)])
            : CoordinatorDecision.Nothing);

    private static CoordinatorRecord NextEpoch(ConsumerGroup group) =>
        ConsumerRecords.Epoch(group.Id, group.Epoch + 1, group.MetadataHash);

    private static async Task<bool> RunAsync(
        GroupCoordinator coordinator, string id, Func<GroupShard, CoordinatorDecision> decide) =>
        (await coordinator.Run<string>(id, (shard, deferred) =>
        {
            shard.Events.NoteCause(Cause);
            return decide(shard) with { Committed = () => deferred.Set(id) };
        })).Value is not null;
}
