using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tiering.Status;

/// <summary>The state of a tiered partition on its leader.</summary>
internal sealed record PartitionTier(TopicPartition Partition)
{
    /// <summary>False until the list of remote segments is loaded. The remote sizes are then unknown, and 0.</summary>
    public bool IsListed { get; init; }

    /// <summary>The size of the finished segments in the store.</summary>
    public long RemoteBytes { get; init; }

    /// <summary>The number of segments that the catalog lists, in any state.</summary>
    public int RemoteSegments { get; init; }

    /// <summary>The size of the closed segments that are not copied yet. It grows while the store is down.</summary>
    public long CopyLagBytes { get; init; }

    public int CopyLagSegments { get; init; }

    /// <summary>The size of the remote segments that retention has given up, and that still exist.</summary>
    public long DeleteLagBytes { get; init; }

    public int DeleteLagSegments { get; init; }

    /// <summary>The remote bytes, and the local ones that are not copied.</summary>
    public long TotalBytes { get; init; }

    /// <summary>The time that the last look at all remote segments took.</summary>
    public long SizeComputationMs { get; init; }

    /// <summary>The cause for which the last round of copying or expiry failed, or null.</summary>
    public string? Error { get; init; }
}
