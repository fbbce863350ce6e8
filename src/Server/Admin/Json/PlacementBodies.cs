namespace KRaftSharp.Server.Admin.Json;

/// <summary>The body of an HTTP request for leader elections. The other records in this file are the bodies of the
/// routes for reassignments, drains and throttles.</summary>
/// <param name="Type">preferred (the default) or unclean.</param>
/// <param name="Partitions">Null selects all partitions that need this election.</param>
internal sealed record ElectBody(string? Type = null, IReadOnlyList<PartitionBody>? Partitions = null);

internal sealed record PartitionBody(string Topic, int Partition);

internal sealed record ReassignBody(IReadOnlyList<MoveBody> Moves);

/// <param name="Replicas">The target replicas, preferred leader first. Null cancels the reassignment.</param>
/// <param name="Current">The replicas that the caller has seen, or null for no check.</param>
internal sealed record MoveBody(
    string Topic, int Partition, IReadOnlyList<int>? Replicas = null, IReadOnlyList<int>? Current = null);

internal sealed record ReassignmentState(
    string Topic, int Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> AddingReplicas,
    IReadOnlyList<int> RemovingReplicas, IReadOnlyList<int> Isr);

/// <param name="To">The target replicas, or null if no broker is available.</param>
/// <param name="Error">The reason why the partition cannot move, or null.</param>
internal sealed record DrainMove(
    string Topic, int Partition, IReadOnlyList<int> From, IReadOnlyList<int>? To, string? Error);

internal sealed record ThrottleBody(long BytesPerSecond);

internal sealed record ThrottleData(IReadOnlyList<BrokerThrottle> Brokers, IReadOnlyList<TopicThrottle> Topics);

internal sealed record BrokerThrottle(int Broker, long? LeaderBytesPerSecond, long? FollowerBytesPerSecond);

/// <param name="LeaderReplicas">The replicas throttled as leaders, as partition:broker pairs.</param>
internal sealed record TopicThrottle(string Topic, string? LeaderReplicas, string? FollowerReplicas);
