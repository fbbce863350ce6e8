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

    /// <summary>The end offset of the oldest segments, if somebody has removed their files, or else 0. If no other copy
    /// has their records, the repair may move the log start up to this offset.</summary>
    public long RemovedStartEnd { get; init; }

    /// <summary>True if the disk has room for a new copy of the log. The copy may use half of the free space that the
    /// disk keeps in reserve.</summary>
    public bool HasRoom { get; init; }

    /// <summary>Null until this attempt has tried a rewrite. Afterwards it holds the obstacle that the rewrite has met,
    /// if any, and whether that obstacle may go away by itself.</summary>
    public (RepairObstacle? Obstacle, bool MayPass)? Rewritten { get; init; }

    public ComparisonResult? Compared { get; init; }

    /// <summary>True if the replica has truncated its log to copy it again, and is back in the ISR before it has all
    /// committed records again. A fetch from before the truncation can cause that, if it was delayed in the
    /// network.</summary>
    public bool HasJoinedTooEarly =>
        LogEndOffset < State.CommittedEnd && View.Isr.Contains(BrokerId) && Find(DamageKind.LostEnd) is not null;

    public DamagedRange? Find(DamageKind kind) => Damage.FirstOrDefault(range => range.Kind == kind);
}
