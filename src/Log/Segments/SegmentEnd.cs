using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Segments;

/// <summary>The end of a segment, read from its last index entries and the batches after them.</summary>
/// <param name="Newest">The largest timestamp, with the last offset of its batch.</param>
/// <param name="LastPosition">The position of the last batch.</param>
/// <param name="IsWhole">False if these batches are torn or out of order.</param>
internal readonly record struct SegmentEnd(
    long NextOffset, int LastEpoch, (long TimestampMs, long Offset) Newest, int LastPosition, bool IsWhole)
{
    public static SegmentEnd Read(LogSegment segment)
    {
        int start = Math.Clamp(segment.Offsets.Last?.Position ?? 0, 0, segment.SizeBytes);
        SegmentEnd end = new(
            segment.BaseOffset, -1, segment.Times.Last ?? (RecordBatchLayout.NoTimestamp, -1), start, IsWhole: true);
        using BatchScanner batch = new(
            segment.File, start, segment.SizeBytes, chunkBytes: SegmentReader.SearchChunkBytes);
        while (batch.MoveNext())
        {
            end = end.After(batch);
        }

        return end with { IsWhole = end.IsWhole && !batch.IsTorn };
    }

    public SegmentEnd After(BatchScanner batch) => new(
        batch.LastOffset + 1, batch.LeaderEpoch,
        batch.MaxTimestampMs > Newest.TimestampMs ? (batch.MaxTimestampMs, batch.LastOffset) : Newest,
        (int)batch.BatchPosition,
        IsWhole && BatchOrder.Judge(NextOffset, batch.BaseOffset, batch.LastOffset) != OrderVerdict.Damaged);
}
