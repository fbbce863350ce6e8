namespace KRaftSharp.Quorum.Placement;

/// <summary>A broker as the planner sees it.</summary>
/// <param name="Rack">The rack. All brokers without one count as one rack.</param>
/// <param name="IsCordoned">True if all its log directories are cordoned (KIP-1066). A plan empties it.</param>
public sealed record PlacementBroker(int Id, string? Rack, bool IsFenced = false, bool IsCordoned = false)
{
    /// <summary>The bytes that the broker may copy. Negative if its disk is too full already.</summary>
    /// <remarks>A replica that leaves makes room only for the next plan: it can be on another disk, and two moves must
    /// never wait for each other.</remarks>
    public double RoomBytes { get; init; } = double.PositiveInfinity;

    /// <summary>True if the broker can get new replicas.</summary>
    public bool IsTarget => !IsFenced && !IsCordoned;
}
