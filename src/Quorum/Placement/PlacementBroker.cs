namespace KRaftSharp.Quorum.Placement;

/// <summary>A broker as the planner sees it.</summary>
/// <param name="Rack">The rack. All brokers without one count as one rack.</param>
/// <param name="IsCordoned">True if all its log directories are cordoned (KIP-1066).</param>
public sealed record PlacementBroker(int Id, string? Rack, bool IsFenced = false, bool IsCordoned = false);
