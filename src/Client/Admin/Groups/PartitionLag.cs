namespace KRaftSharp.Client.Admin;

/// <summary>The position and the lag of a group in one partition.</summary>
public sealed class PartitionLag
{
    internal PartitionLag(TopicPartition partition) => Partition = partition;

    public TopicPartition Partition { get; }

    /// <summary>The committed offset, or the start offset of a share group; null if there is none.</summary>
    public long? Committed { get; internal init; }

    /// <summary>The partition's high watermark; null if it cannot be read, as without a leader.</summary>
    public long? LogEndOffset { get; internal init; }

    /// <summary>The offsets that the group has yet to process; null if that is unknown. Without a commit, these are
    /// all that the partition has, although a consumer that starts at the end skips them.</summary>
    public long? Lag { get; internal init; }

    /// <summary>The first offset. It is read only for a partition without a commit.</summary>
    internal long? LogStart { get; init; }

    /// <summary>True also for a share partition whose offset cannot be read now.</summary>
    internal bool HasCommit { get; init; }

    /// <summary>The instance id or member id of the member that reads the partition.</summary>
    internal string? Member { get; init; }

    /// <summary>False if the group has neither an offset nor a member here.</summary>
    internal bool IsListed { get; init; }

    /// <summary>True for an offset that has outlived its topic.</summary>
    internal bool IsDeleted { get; init; }

    /// <summary>Returns the lag of a reader at an offset, or null if one of the two offsets is unknown.</summary>
    internal static long? Between(long? offset, long? end) => end - offset is { } lag ? Math.Max(lag, 0) : null;
}
