namespace KRaftSharp.Quorum.Placement;

/// <summary>The purpose of a reassignment that <see cref="Planner"/> plans without sizes. The default spreads replicas
/// and preferred leaders evenly.</summary>
/// <param name="Factor">The new replication factor, or null to keep that of each partition.</param>
/// <param name="Drained">A broker to empty. The replicas of the other brokers then stay if they can.</param>
public sealed record Goal(int? Factor = null, int? Drained = null);
