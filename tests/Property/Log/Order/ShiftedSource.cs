using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Log.Order;

/// <summary>Serves a log as Apache Kafka does: unchecked, from one segment, and found by the stored offsets.</summary>
internal sealed class ShiftedSource(ShiftedLog log, Prng random)
{
    private readonly bool _comparesBaseOffsets = random.Below(2) == 0;

    /// <summary>True if each batch fills a response. Such large batches all have an index entry, but only a batch that
    /// has grown to the next entry is then found out.</summary>
    private readonly bool _hasLargeBatches = random.Below(3) == 0
        && (log.Shift <= 0 || log.Batches.ElementAtOrDefault(log.Victim + 1) is not { } next
            || log.StoredLast(log.Victim) >= next.LastOffset);

    /// <summary>True if no response can show the changed batch: it has shrunk, and follows no other in any.</summary>
    public bool CanHideVictim => log.Shift < 0 && (_hasLargeBatches || log.SegmentOf(log.Victim).From == log.Victim);

    public ForeignResponse Fetch(long offset)
    {
        foreach (ShiftedLog.Segment segment in log.Segments.Where(one => offset < one.End))
        {
            if (Find(segment, offset) is { } index)
            {
                byte[] records =
                    _hasLargeBatches ? log.Bytes(index, index + 1) : log.Response(index, segment.To, random);
                return new(records, log.End, LogStart: 0);
            }
        }

        return new(default, log.End, LogStart: 0);
    }

    private int? Find(ShiftedLog.Segment segment, long offset)
    {
        int start = segment.From;
        while (_hasLargeBatches && start + 1 < segment.To && log.Batches[start + 1].LastOffset <= offset)
        {
            start++;
        }

        for (int i = start; i < segment.To; i++)
        {
            // Newer releases read the last offset of a batch only once the next one begins too late.
            bool isPassed = _comparesBaseOffsets && log.StoredFirst(i) < offset && i + 1 < segment.To
                && log.StoredFirst(i + 1) <= offset;
            if (log.StoredLast(i) >= offset && !isPassed)
            {
                return i;
            }
        }

        return null;
    }
}
