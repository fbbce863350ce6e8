using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The facts about a damaged replica from which <see cref="RepairRules"/> decides.</summary>
/// <param name="AcceptsLoss">True if an operator has agreed to give up the records that no copy has. If the replicas
/// differ and no majority agrees, the leader's copy then wins.</param>
internal sealed record RepairCase(
    int BrokerId, RepairState State, IReadOnlyList<DamagedRange> Damage, ReplicaView View, bool AcceptsLoss)
{
    public long LogStartOffset { get; init; }

    public long LogEndOffset { get; init; }

    /// <summary>The offset up to which the log start may move, if the oldest segments are gone and no copy has their
    /// records.</summary>
    public long RemovedStartEnd { get; init; }

    /// <summary>True if the disk has room for a new copy of the log, which may use half of its reserve.</summary>
    public bool HasRoom { get; init; }

    /// <summary>The result of this attempt's rewrite, and whether its obstacle may pass by itself.</summary>
    public (RepairObstacle? Obstacle, bool MayPass)? Rewritten { get; init; }

    public ComparisonResult? Compared { get; init; }

    /// <summary>True if the replica is in the ISR although it has given up its log, and does not have the committed
    /// records back yet. A fetch from before, which was delayed in the network, can cause that.</summary>
    public bool HasJoinedTooEarly =>
        LogEndOffset < State.CommittedEnd && View.Isr.Contains(BrokerId) && Find(DamageKind.LostEnd) is not null;

    public DamagedRange? Find(DamageKind kind) => Damage.FirstOrDefault(range => range.Kind == kind);
}
