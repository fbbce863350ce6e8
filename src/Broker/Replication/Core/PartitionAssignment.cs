namespace KRaftSharp.Broker.Replication.Core;

/// <summary>The metadata of one partition that replication needs.</summary>
/// <param name="LeaderId">The leader's broker id; -1 when there is none.</param>
/// <param name="Replicas">All replicas, the local one included.</param>
/// <param name="Isr">The committed in-sync replicas.</param>
/// <param name="UncountedReplicas">How many of the replicas do not count for the cap on min.insync.replicas, because
/// they are still being added.</param>
public sealed record PartitionAssignment(
    int LeaderId,
    int LeaderEpoch,
    int PartitionEpoch,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> Isr,
    int UncountedReplicas = 0);
