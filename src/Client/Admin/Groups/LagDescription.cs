namespace KRaftSharp.Client.Admin;

/// <summary>The lag of a group, as <see cref="GroupAdmin.DescribeLagAsync"/> returns it.</summary>
public sealed class LagDescription
{
    internal LagDescription(IReadOnlyList<PartitionLag> partitions) => Partitions = partitions;

    /// <summary>All partitions of the topics in which the group has an offset or a member, sorted.</summary>
    public IReadOnlyList<PartitionLag> Partitions { get; }

    /// <summary>The sum of the lags. It is null if one of them is unknown, or if the group reads no topic yet, so that
    /// zero always means that the group has caught up.</summary>
    public long? Total =>
        Partitions.Count == 0 ? null : Partitions.Aggregate((long?)0, (sum, partition) => sum + partition.Lag);
}
