using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Statistics of one cleaning.</summary>
public sealed record CleaningStats(TopicPartition Partition)
{
    public long BytesRead { get; set; }

    public long BytesKept { get; set; }

    /// <summary>The first offset that was not cleaned.</summary>
    public long EndOffset { get; set; }

    public long DurationMs { get; set; }
}
