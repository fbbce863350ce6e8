using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Cli.Partitions;

/// <summary>Asks the cluster for the facts that are needed to plan on which brokers replicas are placed.</summary>
internal static class PlannerInput
{
    /// <summary>Returns the given live brokers. One counts as cordoned (closed to new replicas) if each of its log
    /// directories is cordoned or has failed.</summary>
    public static async Task<PlacementBroker[]> BrokersAsync(
        KafkaAdmin admin, IReadOnlyCollection<BrokerNode> live, CancellationToken cancellation = default)
    {
        var dirs = await admin.Logs.DescribeDirsAsync(live.Select(broker => broker.Id), cancellation);
        return [.. live.Select(broker => new PlacementBroker(
            broker.Id, broker.Rack, IsCordoned: dirs[broker.Id].Value.All(dir => dir.IsCordoned || !dir.State.IsOk)))];
    }

    /// <summary>Returns the replicas that each partition will have after its reassignment in progress. During a move, a
    /// partition lists both its old and its new replicas, so a plan from that list would raise the replication
    /// factor.</summary>
    public static async Task<Dictionary<TopicPartition, IReadOnlyList<int>>> SettledAsync(
        KafkaAdmin admin, Dictionary<TopicPartition, IReadOnlyList<int>> current,
        CancellationToken cancellation = default)
    {
        var moves = await admin.Partitions.ListReassignmentsAsync(partitions: null, cancellation);
        return current.ToDictionary(pair => pair.Key, IReadOnlyList<int> (pair) =>
            [.. pair.Value.Except(moves.GetValueOrDefault(pair.Key)?.Removing ?? [])]);
    }
}
