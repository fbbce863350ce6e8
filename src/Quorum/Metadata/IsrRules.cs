namespace KRaftSharp.Quorum.Metadata;

/// <summary>The rules about an ISR that brokers and the controller share.</summary>
public static class IsrRules
{
    /// <summary>Returns how many in-sync replicas a commit needs: min.insync.replicas, capped at the number of replicas
    /// without those that a reassignment is still adding.</summary>
    /// <remarks>Say the setting is 2, and a partition's only replica moves from broker 1 to broker 2. Kafka counts both
    /// brokers, and so rejects writes until the copy ends. Here the minimum stays 1. A higher minimum begins only with
    /// the record that completes a reassignment, and in that record all new replicas are in sync.</remarks>
    public static int MinIsr(int configured, int replicaCount, int addingCount) =>
        Math.Min(configured, replicaCount - addingCount);

    /// <summary>True if these members accept writes with acks=all without one replica.</summary>
    /// <param name="members">Replicas that are in sync. They may include the one in question.</param>
    /// <param name="replica">The replica in question.</param>
    /// <param name="minIsr">See <see cref="MinIsr"/>.</param>
    public static bool CanSpare(IEnumerable<int> members, int replica, int minIsr) =>
        members.Count(member => member != replica) >= minIsr;

    /// <summary>Returns the number of ISR members that must stay when a replica leaves only because its disk is slow.
    /// Speed is no reason to acknowledge a record that is on one disk, whatever min.insync.replicas allows.</summary>
    public static int NeededWithoutSlow(int minIsr) => Math.Max(2, minIsr);

    /// <summary>Returns the number of ISR members that must stay when a replica gives up its damaged log to copy it
    /// again. That is normally min.insync.replicas. If that setting asks for all replicas, no waiting would help, so
    /// one fewer is enough, and acks=all pauses as it does for a new disk.</summary>
    public static int NeededForRenewal(int minIsr, int replicaCount) => Math.Min(minIsr, replicaCount - 1);
}
