namespace KRaftSharp.Broker.Replication.Core;

/// <summary>An ISR change that a leader requests from the controller.</summary>
/// <param name="LeaderEpoch">The leader epoch at the time of the request.</param>
/// <param name="PartitionEpoch">The expected partition epoch. The controller rejects a mismatch.</param>
/// <param name="NewIsr">The proposed members with their broker epochs (-1 if unknown).</param>
/// <param name="IsExpansion">True when a member is added, false when members are removed.</param>
public sealed record IsrProposal(
    int LeaderEpoch, int PartitionEpoch, IReadOnlyList<(int BrokerId, long BrokerEpoch)> NewIsr, bool IsExpansion)
{
    /// <summary>True if the ISR stays as it is, and no replica outside it may be elected any more.</summary>
    public bool EndsEligibility { get; init; }
}
