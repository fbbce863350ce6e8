namespace KRaftSharp.Quorum.Metadata;

/// <summary>The rules about an ISR that brokers and the controller share.</summary>
public static class IsrRules
{
    /// <summary>True if these members accept writes with acks=all without one replica.</summary>
    /// <param name="members">Replicas that are in sync. They may include the one in question.</param>
    /// <param name="replica">The replica in question.</param>
    /// <param name="minIsr">min.insync.replicas, at most the number of replicas.</param>
    public static bool CanSpare(IEnumerable<int> members, int replica, int minIsr) =>
        members.Count(member => member != replica) >= minIsr;

    /// <summary>Returns the number of ISR members that must stay when a replica gives up its damaged log to copy it
    /// again. That is normally min.insync.replicas. If that setting asks for all replicas, no waiting would help, so
    /// one fewer is enough, and acks=all pauses as it does for a new disk.</summary>
    public static int NeededForRenewal(int minIsr, int replicaCount) => Math.Min(minIsr, replicaCount - 1);
}
