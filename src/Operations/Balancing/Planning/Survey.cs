using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Planning;

/// <summary>The input of a balancer's plan: the state of the whole cluster, with the sizes of its replicas and the free
/// space of its disks. <see cref="Plan"/> passes it to the <see cref="Planner"/>.</summary>
/// <param name="Disks">The disks of the live brokers.</param>
internal sealed record Survey(ClusterState State, IReadOnlyDictionary<int, BrokerDisks> Disks)
{
    /// <summary>Asks the cluster.</summary>
    public static async Task<Survey> TakeAsync(IBalanceCluster cluster)
    {
        ClusterState state = await cluster.DescribeAsync(topics: null);
        int[] live = [.. state.Brokers.Where(broker => !broker.IsFenced).Select(broker => broker.Id)];
        BrokerDisks[] found = await Task.WhenAll(live.Select(id => cluster.DescribeDirsAsync(id, partitions: null)));
        Dictionary<int, BrokerDisks> disks = Enumerable.Range(0, live.Length).ToDictionary(i => live[i], i => found[i]);
        List<PlacementBroker> brokers = [];
        foreach (PlacementBroker broker in state.Brokers)
        {
            // Before KIP-1066, Apache Kafka stores the cordon config without acting on it, and hides its value. So a
            // key with a hidden value counts as a cordon too.
            bool hasCordon = await cluster.DescribeConfigsAsync(ConfigResource.Broker(broker.Id)) is { } configs
                && configs.TryGetValue(BalanceConfigs.Cordon, out string? dirs)
                && dirs is null or BalanceConfigs.AllDirs;
            BrokerDisks? own = disks.GetValueOrDefault(broker.Id);
            brokers.Add(broker with
            {
                IsCordoned = broker.IsCordoned || hasCordon || own?.Dirs.Count == 0,
                RoomBytes = own?.RoomBytes ?? 0,
            });
        }

        return new Survey(state with { Brokers = brokers }, disks);
    }

    /// <summary>Returns a copy of the survey in which these brokers are cordoned, or are not.</summary>
    public Survey WithCordon(IReadOnlyCollection<int> ids, bool isCordoned = true) => this with
    {
        State = State with
        {
            Brokers = [.. State.Brokers.Select(
                broker => ids.Contains(broker.Id) ? broker with { IsCordoned = isCordoned } : broker)],
        },
    };

    /// <summary>Returns the reason why brokers cannot be drained, or null.</summary>
    public string? CheckDrain(IReadOnlyCollection<int> drained)
    {
        if (drained.Count == 0)
        {
            return null;
        }

        IEnumerable<int> holders = State.Partitions.Values.SelectMany(partition => partition.Replicas);
        if (drained.Except(State.Brokers.Select(broker => broker.Id)).Except(holders).ToArray() is [var unknown, ..])
        {
            return $"there is no broker {unknown}";
        }

        int left = WithCordon(drained).State.Brokers.Count(broker => broker.IsTarget);
        foreach (PartitionState partition in State.Partitions.Values)
        {
            if (ReplicasOf(partition).Count is var factor && factor > left)
            {
                return $"decommissioning would leave {Amounts.Of(left, "usable broker")}, but topic "
                    + $"'{partition.Id.Topic}' has a replication factor of {factor}";
            }
        }

        return left == 0 ? "decommissioning would leave no usable broker" : null;
    }

    /// <summary>Plans as if the reassignments in progress had ended. Their partitions stay as they are.</summary>
    /// <param name="isOwn">Returns true for a reassignment that the balancer has started. Such a partition may get a
    /// new target if one of its target brokers is both fenced and cordoned.</param>
    /// <param name="skipped">Further partitions that must not change.</param>
    public BalancePlan Plan(Func<TopicPartition, bool> isOwn, IReadOnlySet<TopicPartition>? skipped = null)
    {
        HashSet<int> staying = [.. State.Brokers.Where(broker => !broker.IsCordoned).Select(broker => broker.Id)];
        return Planner.Balance(State.Brokers, [.. State.Partitions.Values.Select(partition =>
        {
            IReadOnlyList<int> replicas = ReplicasOf(partition);
            bool isBusy = State.Reassignments.ContainsKey(partition.Id)
                && !(isOwn(partition.Id) && replicas.Any(id => !staying.Contains(id) && !State.IsLive(id)));
            bool isPinned = isBusy || partition.Leader < 0 || partition.Offline.Any(staying.Contains)
                || skipped?.Contains(partition.Id) == true;
            return new PlacementPartition(partition.Id, replicas, SizeOf(partition), isPinned);
        }).Where(partition => partition.Replicas.Count > 0)]);
    }

    /// <summary>Returns the size of the largest replica, which neither a new leader nor a move changes.</summary>
    public long SizeOf(PartitionState partition)
    {
        long size = 0;
        foreach (int broker in partition.Replicas)
        {
            size = Math.Max(size, Disks.GetValueOrDefault(broker)?.Sizes.GetValueOrDefault(partition.Id) ?? 0);
        }

        return size;
    }

    private IReadOnlyList<int> ReplicasOf(PartitionState partition) =>
        State.Reassignments.GetValueOrDefault(partition.Id)?.Target ?? partition.Replicas;
}
