using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Membership;

/// <summary>The identity that a broker sends in its registration.</summary>
/// <param name="IncarnationId">A new id for each process start.</param>
/// <param name="Directories">The broker's log directories.</param>
/// <param name="PreviousEpoch">The broker epoch at the last shutdown, or -1 if it was unclean.</param>
/// <param name="MaxPartitions">The number of partitions that the broker can hold, or null for any.</param>
internal sealed record BrokerIdentity(
    string ClusterId, Uuid IncarnationId, IReportedDirectories Directories, long PreviousEpoch, long? MaxPartitions)
{
    /// <summary>Returns the identity of the quorum from which this node's metadata comes. A controller that was
    /// bootstrapped separately refuses the broker, even with the same cluster id. See
    /// docs/internals/histories.md.</summary>
    public Func<QuorumHistory?> History { get; init; } = static () => null;
}
