using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The rules that apply to all partition changes of one topic.</summary>
/// <param name="AllowsUnclean">unclean.leader.election.enable.</param>
/// <param name="HasElr">True when eligible leader replicas are kept (KIP-966).</param>
/// <param name="MinIsr">min.insync.replicas as configured. Used only with ELR.</param>
/// <param name="DefaultDirectory">Returns the log directory for a new replica on a broker.</param>
internal sealed record PartitionContext(
    Uuid TopicId, MetadataVersion Version, bool AllowsUnclean, bool HasElr, int MinIsr,
    Func<int, Uuid> DefaultDirectory)
{
    public required LogReports Reports { get; init; }

    /// <summary>Called with the partition's index when a leader is chosen from reported logs, and with true if that
    /// leader can lack acknowledged records.</summary>
    public required Action<int, RecoveryCase, bool> Recovered { get; init; }

    /// <summary>Called with the partition's index and the new leader when all available replicas have new disks, and
    /// none is known to have records.</summary>
    public required Action<int, int> Emptied { get; init; }
}
