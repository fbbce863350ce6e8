namespace KRaftSharp.Log.Segments;

/// <summary>The content of a <see cref="SegmentManifest"/>.</summary>
internal sealed class ListedSegments
{
    /// <summary>The closed segments, by their base offsets.</summary>
    public SortedDictionary<long, (long Size, long? OffsetSum)> Closed { get; } = [];

    /// <summary>The segments that a crash may have left in any state.</summary>
    public HashSet<long> Leaving { get; } = [];

    /// <summary>The offset below which the log has no other segments. Older releases do not write it.</summary>
    public long ActiveOffset { get; set; }

    /// <summary>The end of the removed tombstones and markers. Null if Kafka or an older release has compacted last.
    /// </summary>
    public long? RemovedTo { get; set; }

    /// <summary>True if the file has any line, even an outdated one.</summary>
    public bool HasLines { get; set; }

    public bool Excludes(long baseOffset) =>
        baseOffset < ActiveOffset && !Closed.ContainsKey(baseOffset) && !Leaving.Contains(baseOffset);
}
