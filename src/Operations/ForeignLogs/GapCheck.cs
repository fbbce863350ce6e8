using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The search for the neighbors of a batch after a gap, where the response did not have them. It takes
/// further fetches, from which nothing is copied. The default value knows and asks nothing.</summary>
/// <remarks>A source finds batches by their offsets. So it can skip one whose offset has shrunk, which only a response
/// with the batch before shows. And a response ends with its segment, so the batch after can be out of reach. Then the
/// source must find the same batch again by its last offset.</remarks>
internal readonly record struct GapCheck
{
    private const int LookBackFactor = 4;

    private enum Step
    {
        None,
        LooksBack,
        KnowsPrevious,
        AsksForLast,
        AsksForNext,
        KnowsBoth,
    }

    /// <summary>The offset to fetch from, or null to fetch from the end of the copy.</summary>
    public long? AskedOffset { get; private init; }

    private Step Stage { get; init; }

    private long First { get; init; }

    private long Last { get; init; }

    private uint Crc { get; init; }

    private long MaxTimestampMs { get; init; }

    /// <summary>Notes the base offset of the batch that is stored after the end of the copy.</summary>
    public static GapCheck Announced(long first) => new() { Stage = Step.KnowsPrevious, First = first };

    /// <summary>Begins to look for what is stored before a batch.</summary>
    public static GapCheck LookBack(long first, long copyEnd) =>
        new() { Stage = Step.LooksBack, First = first, AskedOffset = copyEnd - 1 };

    /// <summary>Begins to look for what else has the offsets of a batch.</summary>
    public static GapCheck LookAhead(RecordBatchView batch) => new()
    {
        Stage = Step.AsksForLast,
        First = batch.BaseOffset,
        Last = batch.LastOffset,
        Crc = batch.Crc,
        MaxTimestampMs = batch.MaxTimestamp,
        AskedOffset = batch.LastOffset,
    };

    public bool KnowsPrevious(long first) => Stage >= Step.KnowsPrevious && First == first;

    public bool KnowsBoth(long first) => Stage == Step.KnowsBoth && First == first;

    /// <summary>Takes the response to a fetch from <see cref="AskedOffset"/>. Returns null if it disproves the gap.
    /// </summary>
    public GapCheck? After(ForeignResponse response, long copyEnd)
    {
        long? start = null;
        ReadOnlySpan<byte> records = response.Records.Span;
        for (RecordBatchEnumerator batches = new(records); batches.MoveNext();)
        {
            RecordBatchView batch = batches.Current;
            if (Stage != Step.LooksBack && batch.LastOffset >= AskedOffset)
            {
                return AfterFinding(batch, response.HighWatermark);
            }

            start ??= batch.BaseOffset;
            if (BatchOrder.Overlaps(batch.LastOffset, BatchOrder.BaseOffsetOf(records[batches.BytesUsed..])))
            {
                return null;
            }

            if (batch.BaseOffset >= First)
            {
                break;
            }
        }

        if (Stage != Step.LooksBack || start is null)
        {
            return this;
        }

        // Compaction may have removed the copy's last batches. And Kafka can miss the batch before a damaged one.
        long further = Math.Max(response.LogStart, copyEnd - (LookBackFactor * (copyEnd - AskedOffset!.Value)));
        return start >= copyEnd && further < AskedOffset ? this with { AskedOffset = further } : Announced(First);
    }

    private GapCheck? AfterFinding(RecordBatchView found, long highWatermark)
    {
        GapCheck confirmed = new() { Stage = Step.KnowsBoth, First = First };
        if (Stage == Step.AsksForNext)
        {
            return BatchOrder.Overlaps(Last, found.BaseOffset) ? null : confirmed;
        }

        if (found.BaseOffset == First)
        {
            return found.Crc == Crc ? confirmed : null;
        }

        // Some servers cut their batches for each fetch. They do so at the next offset too, and keep the timestamps.
        if (found.BaseOffset != Last || (found.LastOffset == Last && found.MaxTimestamp > MaxTimestampMs))
        {
            return null;
        }

        return Last + 1 < highWatermark ? this with { Stage = Step.AsksForNext, AskedOffset = Last + 1 } : confirmed;
    }
}
