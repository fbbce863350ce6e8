namespace KRaftSharp.Operations;

/// <summary>The configs that throttle reassignments (KIP-73, KIP-113). A null value deletes its key.</summary>
/// <remarks>A throttle has two halves. Each broker gets a rate in bytes per second, and each topic gets lists of the
/// replicas to which that rate applies: <c>0:1,0:2</c> means partition 0 on the brokers 1 and 2.</remarks>
public static class ReassignmentThrottle
{
    public const string LeaderRate = "leader.replication.throttled.rate";
    public const string FollowerRate = "follower.replication.throttled.rate";
    public const string DirectoryRate = "replica.alter.log.dirs.io.max.bytes.per.second";
    public const string LeaderReplicas = "leader.replication.throttled.replicas";
    public const string FollowerReplicas = "follower.replication.throttled.replicas";

    /// <summary>Returns the configs of a broker. Without a rate, they remove all its throttles.</summary>
    public static (string Key, string? Value)[] OfBroker(long? rate) => rate is null
        ? [(LeaderRate, null), (FollowerRate, null), (DirectoryRate, null)]
        : [(LeaderRate, $"{rate}"), (FollowerRate, $"{rate}")];

    /// <summary>Returns the configs of a topic. Without moves, they remove its throttles.</summary>
    public static (string Key, string? Value)[] OfTopic(IReadOnlyCollection<ThrottledMove> moves) =>
        [(LeaderReplicas, List(moves, move => move.Leaders)), (FollowerReplicas, List(moves, move => move.Followers))];

    private static string? List(IReadOnlyCollection<ThrottledMove> moves, Func<ThrottledMove, IEnumerable<int>> side) =>
        moves.Count == 0 ? null : string.Join(',', moves
            .SelectMany(move => side(move).Select(id => $"{move.Partition}:{id}")).Order(StringComparer.Ordinal));
}

/// <summary>A partition whose existing replicas are throttled as leaders, and its new ones as followers.</summary>
/// <param name="Adding">The replicas that a reassignment in progress adds.</param>
/// <param name="Planned">The target of a reassignment that is about to start, or null.</param>
public sealed record ThrottledMove(
    int Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> Adding, IReadOnlyList<int>? Planned = null)
{
    public IEnumerable<int> Leaders => Replicas.Except(Adding);

    public IEnumerable<int> Followers => (Planned ?? Adding).Except(Leaders);
}
