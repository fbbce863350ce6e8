using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Quorum.Placement;

/// <summary>The changes that balance a cluster, with the load of each broker before and after them.
/// <see cref="Planner.Balance"/> makes it.</summary>
/// <param name="Moves">The partitions that change, in the order of their names.</param>
public sealed record BalancePlan(
    BalanceCause Cause, IReadOnlyList<PlannedMove> Moves, IReadOnlyList<BrokerLoad> Before,
    IReadOnlyList<BrokerLoad> After)
{
    public long CopiedBytes => Moves.Sum(move => move.CopiedBytes);
}

/// <summary>The most important goal that a plan serves, in ascending order.</summary>
public enum BalanceCause
{
    None,

    /// <summary>The brokers' totals are even, but the replicas or leaders of some topic are not.</summary>
    Topics,

    /// <summary>Some brokers are the preferred leader of too many partitions.</summary>
    Leaders,

    /// <summary>The brokers are uneven, and only copies can change that.</summary>
    Load,

    /// <summary>The replicas of a partition could be spread over more racks.</summary>
    Racks,

    /// <summary>A broker must be emptied.</summary>
    Drain,

    /// <summary>The replicas of a dead broker must be replaced.</summary>
    Heal,
}

/// <summary>The new replicas of one partition. A move that only changes their order copies nothing.</summary>
public sealed record PlannedMove(
    TopicPartition Partition, IReadOnlyList<int> Current, IReadOnlyList<int> Replicas, long SizeBytes)
{
    public IReadOnlyList<int> Adding { get; } = [.. Replicas.Except(Current)];

    public long CopiedBytes => SizeBytes * Adding.Count;
}

/// <param name="Leaders">The partitions whose preferred leader the broker is.</param>
public sealed record BrokerLoad(PlacementBroker Broker, long Bytes, int Replicas, int Leaders);
