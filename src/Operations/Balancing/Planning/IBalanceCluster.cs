using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Planning;

/// <summary>The cluster as the balancer reads and changes it. The CLI implements it with an admin client, and the
/// active controller with its own metadata, so both run the same code. A failure is a
/// <see cref="Client.KafkaException"/>.</summary>
internal interface IBalanceCluster
{
    /// <summary>Returns the brokers, all reassignments, and the partitions of some topics, or of all for null.
    /// </summary>
    Task<ClusterState> DescribeAsync(IReadOnlyCollection<string>? topics);

    /// <summary>Returns the disks of a live broker with at least these partitions, or with all for null.</summary>
    Task<BrokerDisks> DescribeDirsAsync(int broker, IReadOnlyCollection<TopicPartition>? partitions);

    /// <summary>Returns the dynamic configs that are set on a resource itself; a hidden value is null. Returns null
    /// for a broker whose configs can be neither read nor changed while it is down.</summary>
    Task<IReadOnlyDictionary<string, string?>?> DescribeConfigsAsync(ConfigResource resource);

    /// <summary>Has the active controller decide a request.</summary>
    /// <param name="broker">The broker that must check the request first, or null.</param>
    Task<IApiMessage> ChangeAsync(IApiMessage request, int? broker = null);
}

/// <summary>The brokers, partitions and reassignments of a cluster at one moment.</summary>
/// <param name="Brokers">The registered brokers. One that is shutting down counts as fenced.</param>
internal sealed record ClusterState(
    IReadOnlyList<PlacementBroker> Brokers, Dictionary<TopicPartition, PartitionState> Partitions,
    Dictionary<TopicPartition, MoveState> Reassignments)
{
    /// <summary>The partitions whose preferred leader is in sync and does not lead.</summary>
    public IEnumerable<PartitionState> Misled => Partitions.Values.Where(one => one.Replicas is [var first, ..]
        && one.Leader != first && one.Isr.Contains(first) && !Reassignments.ContainsKey(one.Id));

    public bool IsLive(int id) => Brokers.Any(broker => broker.Id == id && !broker.IsFenced);
}

/// <param name="Leader">-1 if there is none.</param>
/// <param name="Offline">The replicas on fenced brokers and in failed directories.</param>
internal sealed record PartitionState(
    TopicPartition Id, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr, int Leader, IReadOnlyList<int> Offline);

/// <summary>A reassignment in progress.</summary>
internal sealed record MoveState(
    TopicPartition Id, IReadOnlyList<int> Replicas, IReadOnlyList<int> Adding, IReadOnlyList<int> Removing)
{
    public IReadOnlyList<int> Target { get; } = [.. Replicas.Except(Removing)];
}
