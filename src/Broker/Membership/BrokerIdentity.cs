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
    /// <summary>Returns the history of the node's metadata. A controller of another one refuses the broker.</summary>
    public Func<QuorumHistory?> History { get; init; } = static () => null;
}
