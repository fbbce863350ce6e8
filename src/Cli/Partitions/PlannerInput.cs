using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Cli.Partitions;

/// <summary>Asks the cluster for the facts that the planner needs.</summary>
internal static class PlannerInput
{
    /// <summary>Returns the given live brokers, and whether they are cordoned.</summary>
    public static async Task<PlacementBroker[]> BrokersAsync(
        KafkaAdmin admin, IReadOnlyCollection<BrokerNode> live, CancellationToken cancellation = default)
    {
        var dirs = await admin.Logs.DescribeDirsAsync(live.Select(broker => broker.Id), cancellation);
        return [.. live.Select(broker => new PlacementBroker(
            broker.Id, broker.Rack, IsCordoned: dirs[broker.Id].Value.All(dir => dir.IsCordoned || !dir.State.IsOk)))];
    }

    /// <summary>Leaves out the replicas that a move in progress removes, so that the factor does not grow.</summary>
    public static async Task<Dictionary<TopicPartition, IReadOnlyList<int>>> SettledAsync(
        KafkaAdmin admin, Dictionary<TopicPartition, IReadOnlyList<int>> current,
        CancellationToken cancellation = default)
    {
        var moves = await admin.Partitions.ListReassignmentsAsync(partitions: null, cancellation);
        return current.ToDictionary(pair => pair.Key, IReadOnlyList<int> (pair) =>
            [.. pair.Value.Except(moves.GetValueOrDefault(pair.Key)?.Removing ?? [])]);
    }
}
