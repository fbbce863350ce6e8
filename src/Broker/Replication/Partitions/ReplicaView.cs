using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A snapshot of a partition's role for other threads. Replaced on every change.</summary>
/// <param name="LeaderId">The leader's broker id; -1 when there is none.</param>
/// <param name="EpochStartOffset">The first offset of the leader epoch, or 0 on a follower.</param>
/// <param name="Isr">The committed in-sync replicas.</param>
public sealed record ReplicaView(
    PartitionRole Role,
    int LeaderId,
    int LeaderEpoch,
    int PartitionEpoch,
    long EpochStartOffset,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> Isr)
{
    internal static ReplicaView None { get; } = new(PartitionRole.None, -1, -1, -1, 0, [], []);

    internal static ReplicaView Of(ReplicationState state) => new(
        state.Role,
        state.LeaderId,
        state.LeaderEpoch,
        state.PartitionEpoch,
        state.Role == PartitionRole.Leader ? state.EpochStartOffset : 0,
        state.Replicas,
        state.Isr)
    { Followers = [.. state.Followers] };

    /// <summary>The live progress of the followers. Off the partition's strand its offsets are only a hint.</summary>
    internal ReplicaProgress[] Followers { get; init; } = [];

    public bool IsLeader => Role == PartitionRole.Leader;

    /// <summary>True until a new leader's high watermark reaches the first offset of its epoch. Until then, an earlier
    /// leader may have reported a higher one to clients. Do not pass the last stable offset instead, because an open
    /// transaction can hold that below the epoch's start.</summary>
    public bool IsBehind(long highWatermark) => IsLeader && highWatermark < EpochStartOffset;

    internal bool IsMajority(int replicaCount) => 2 * replicaCount > Replicas.Count;

    /// <summary>Returns null unless this replica leads, and that broker has one of the other replicas.</summary>
    internal ReplicaProgress? Follower(int brokerId)
    {
        foreach (ReplicaProgress follower in Followers)
        {
            if (follower.Id == brokerId)
            {
                return follower;
            }
        }

        return null;
    }
}
