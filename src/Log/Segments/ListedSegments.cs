namespace KRaftSharp.Log.Segments;

/// <summary>The content of a <see cref="SegmentManifest"/>. At a start, <c>LossCheck</c> compares it with the files of
/// the log.</summary>
internal sealed class ListedSegments
{
    /// <summary>The closed segments by their base offsets, each with its size in bytes and its
    /// <see cref="LogSegment.OffsetSum"/>.</summary>
    public SortedDictionary<long, (long Size, long? OffsetSum)> Closed { get; } = [];

    /// <summary>The base offsets of the segments that were about to be deleted or replaced. After a crash their files
    /// may be gone or have another size, and that is no loss.</summary>
    public HashSet<long> Leaving { get; } = [];

    /// <summary>The base offset of the active segment when the file was written. The file names every segment below it.
    /// Older releases do not write it, and it is then 0.</summary>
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
