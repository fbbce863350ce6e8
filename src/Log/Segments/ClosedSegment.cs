namespace KRaftSharp.Log.Segments;

/// <summary>The measures of a local segment that is no longer active.</summary>
/// <param name="NextOffset">The base offset of the next segment.</param>
/// <param name="BytesAfter">The size of all later segments.</param>
public sealed record ClosedSegment(
    long BaseOffset, long NextOffset, int SizeBytes, long MaxTimestampMs, long BytesAfter);
