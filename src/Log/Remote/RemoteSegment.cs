using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote;

/// <summary>The description of one copy of a log segment in an object store (KIP-405). Immutable.</summary>
public sealed record RemoteSegment
{
    public required RemotePartition Partition { get; init; }

    /// <summary>A random id. Each attempt to copy a segment has its own.</summary>
    public required Uuid Id { get; init; }

    public required long StartOffset { get; init; }

    /// <summary>The last offset: the base offset of the next local segment, minus one.</summary>
    public required long EndOffset { get; init; }

    public required long MaxTimestampMs { get; init; }

    /// <summary>The size of the segment's log file.</summary>
    public required int SizeBytes { get; init; }

    /// <summary>The leader epochs with their first offsets in this segment, by increasing epoch.</summary>
    public required IReadOnlyList<EpochEntry> Epochs { get; init; }

    /// <summary>True if no transaction is aborted in this segment. False means that one may be.</summary>
    public bool IsTxnIndexEmpty { get; init; }

    /// <summary>The bytes that Kafka's storage plugin attached, or null.</summary>
    public byte[]? CustomMetadata { get; init; }

    public RemoteSegmentState State { get; init; }

    /// <summary>The broker that recorded the current state. The catalog sets it.</summary>
    public int BrokerId { get; init; }

    /// <summary>The time at which the current state was recorded. The catalog sets it.</summary>
    public long EventTimestampMs { get; init; }

    public override string ToString() => $"{Partition} offsets {StartOffset} to {EndOffset} (segment {Id})";
}
