using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Quorum.Placement;

/// <summary>A partition as the planner sees it.</summary>
/// <param name="SizeBytes">The size of one replica.</param>
/// <param name="IsPinned">True if the plan must not move it. It still counts as load of its brokers.</param>
public sealed record PlacementPartition(
    TopicPartition Id, IReadOnlyList<int> Replicas, long SizeBytes, bool IsPinned = false);
