namespace KRaftSharp.Log.Remote;

/// <summary>The offsets of a remote segment that may be used as part of a log.</summary>
/// <param name="EndOffset">The last offset. The segment's later records, aborts and times lie beyond the log end, or an
/// unclean election has replaced them (<c>RemoteHistory</c>).</param>
/// <param name="IsWhole">True if the segment belongs to the log up to its own end. Only then do its producer snapshot,
/// its epoch file and its highest time describe the log.</param>
public readonly record struct RemoteRange(RemoteSegment Segment, long StartOffset, long EndOffset, bool IsWhole)
{
    /// <summary>The range's share of the segment's bytes, by its share of the offsets.</summary>
    public long SizeBytes =>
        (long)(Segment.SizeBytes * ((EndOffset - StartOffset + 1.0) / (Segment.EndOffset - Segment.StartOffset + 1.0)));
}
