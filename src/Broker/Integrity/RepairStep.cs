using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Broker.Integrity;

/// <summary>A decision of <see cref="RepairRules"/>. After <see cref="Rewrite"/> and <see cref="Compare"/>, the rules
/// are asked again with the result. Each other step ends the attempt.</summary>
internal abstract record RepairStep
{
    /// <summary>Writes the damaged segments again, from the other copies.</summary>
    public sealed record Rewrite : RepairStep;

    /// <summary>Compares the digests of the logs on these brokers.</summary>
    public sealed record Compare(int[] Brokers) : RepairStep;

    /// <summary>Truncates the log at an offset, and fetches the records from there on again. A comparison has shown
    /// that the brokers in <c>Intact</c> have them intact.</summary>
    public sealed record CopyAgain(long From, IReadOnlyList<int> Intact, string Reason) : RepairStep;

    /// <summary>Moves the log start past lost records, so that they count as deleted.</summary>
    public sealed record MoveStart(long Offset) : RepairStep;

    /// <summary>Removes the note that this replica differs from the others, because its copy counts as the right
    /// one.</summary>
    public sealed record Clear : RepairStep;

    /// <summary>Lets the replica go on fetching, without a change of its log.</summary>
    public sealed record Fetch(RepairObstacle? Obstacle = null, bool LeavesIsrFirst = false) : RepairStep;

    /// <summary>Ends the attempt with the obstacle that the rewrite has met. A later attempt tries again.</summary>
    public sealed record Wait : RepairStep;
}
