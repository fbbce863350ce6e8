using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Placement;

/// <summary>The rules for replicas that a user has chosen.</summary>
public static class ManualAssignment
{
    /// <summary>Returns the message for INVALID_REPLICA_ASSIGNMENT, or null if the replicas are valid.</summary>
    /// <param name="factor">The replication factor of the earlier partitions, if there are any.</param>
    public static string? Check(ClusterImage cluster, IReadOnlyList<int> replicas, int? factor = null) =>
        Check(id => cluster.Broker(id)?.TakesReplicas, replicas, factor);

    /// <param name="takesReplicas">False for a cordoned broker, and null for one that is not registered.</param>
    public static string? Check(Func<int, bool?> takesReplicas, IReadOnlyList<int> replicas, int? factor = null)
    {
        const string Includes = "The manual partition assignment includes";
        if (replicas.Count == 0)
        {
            return $"{Includes} an empty replica list.";
        }

        HashSet<int> seen = [];
        foreach (int id in replicas.Order())
        {
            switch (takesReplicas(id))
            {
                case null:
                    return $"{Includes} broker {id}, but no such broker is registered.";
                case false:
                    return $"{Includes} broker {id}, but all its log directories are cordoned.";
                case true when !seen.Add(id):
                    return $"{Includes} the broker {id} more than once.";
            }
        }

        return factor is null || factor == replicas.Count
            ? null
            : $"{Includes} a partition with {replicas.Count} replica(s), but this is not consistent with previous "
                + $"partitions, which have {factor} replica(s).";
    }
}
