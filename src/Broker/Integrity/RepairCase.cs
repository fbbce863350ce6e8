using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The facts about a damaged replica from which <see cref="RepairRules"/> decides.</summary>
/// <param name="AcceptsLoss">True if an operator gives up what no copy has, and decides for the leader's copy.</param>
internal sealed record RepairCase(
    int BrokerId, RepairState State, IReadOnlyList<DamagedRange> Damage, ReplicaView View, bool AcceptsLoss)
{
    public long LogStartOffset { get; init; }

    public long LogEndOffset { get; init; }

    /// <summary>The offset up to which the log start may move if no copy has the records.</summary>
    public long RemovedStartEnd { get; init; }

    /// <summary>True if the disk is within the part of its reserve that a new copy may use.</summary>
    public bool HasRoom { get; init; }

    /// <summary>The result of this attempt's rewrite, and whether its obstacle may pass by itself.</summary>
    public (RepairObstacle? Obstacle, bool MayPass)? Rewritten { get; init; }

    public ComparisonResult? Compared { get; init; }

    /// <summary>True if a fetch that was delayed in the network has shown the leader a copy that is given up.</summary>
    public bool HasJoinedTooEarly =>
        LogEndOffset < State.CommittedEnd && View.Isr.Contains(BrokerId) && Find(DamageKind.LostEnd) is not null;

    public DamagedRange? Find(DamageKind kind) => Damage.FirstOrDefault(range => range.Kind == kind);
}
