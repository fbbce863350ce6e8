using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Broker.Integrity;

/// <summary>A decision of <see cref="RepairRules"/>. All but the first two end the attempt.</summary>
internal abstract record RepairStep
{
    /// <summary>Writes the damaged segments again, from the other copies.</summary>
    public sealed record Rewrite : RepairStep;

    public sealed record Compare(int[] Brokers) : RepairStep;

    /// <summary>Gives up the records from an offset on, which other replicas have proven intact.</summary>
    public sealed record CopyAgain(long From, IReadOnlyList<int> Intact, string Reason) : RepairStep;

    /// <summary>Declares the offsets below one deleted.</summary>
    public sealed record MoveStart(long Offset) : RepairStep;

    /// <summary>Forgets a difference, because this copy is the right one.</summary>
    public sealed record Clear : RepairStep;

    /// <summary>Lets the replica fetch as it is.</summary>
    public sealed record Fetch(RepairObstacle? Obstacle = null, bool LeavesIsrFirst = false) : RepairStep;

    /// <summary>Leaves the replica where its rewrite has put it, with that obstacle.</summary>
    public sealed record Wait : RepairStep;
}
