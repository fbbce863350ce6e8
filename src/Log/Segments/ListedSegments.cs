namespace KRaftSharp.Log.Segments;

/// <summary>The content of a <see cref="SegmentManifest"/>.</summary>
internal sealed class ListedSegments
{
    /// <summary>The closed segments by their base offsets, each with its size in bytes and its
    /// <see cref="LogSegment.OffsetSum"/>.</summary>
    public SortedDictionary<long, (long Size, long? OffsetSum)> Closed { get; } = [];

    /// <summary>The segments that a crash may have left in any state.</summary>
    public HashSet<long> Leaving { get; } = [];

    /// <summary>The offset below which the log has no other segments. Older releases do not write it.</summary>
    public long ActiveOffset { get; set; }

    /// <summary>The stored <see cref="PartitionLog.RemovedTo"/>: the offset after the last tombstone or transaction
    /// marker that compaction has removed. Null if Kafka or an older release has compacted last.</summary>
    public long? RemovedTo { get; set; }

    /// <summary>True if the file has any line, even one that is ignored because the log was compacted after it was
    /// written.</summary>
    public bool HasLines { get; set; }

    /// <summary>True if, by this list, a segment with this base offset does not belong to the log.</summary>
    public bool Excludes(long baseOffset) =>
        baseOffset < ActiveOffset && !Closed.ContainsKey(baseOffset) && !Leaving.Contains(baseOffset);
}
