using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>Finds out whether a gap in the offsets of another cluster's log is real, or the result of damage. The
/// default value knows nothing and asks for nothing.</summary>
/// <remarks>
/// <para>A batch's checksum does not cover its base offset. If a flipped bit turns 110 into 1134, Apache Kafka serves
/// the batch, and it looks like one that follows a gap from compaction. A damaged batch overlaps a neighbor, so
/// <see cref="ForeignRead"/> needs to see both neighbors. If the response lacks one, this type chooses further fetches,
/// from which nothing is copied.</para>
/// <para>It first fetches from before the gap, because a source finds batches by their offsets, and can skip one whose
/// offset has shrunk. The batch after can be out of reach, because a response ends with its segment. Then the source
/// must find the same batch again when it is asked for that batch's last offset. See docs/internals/mirror.md.</para>
/// </remarks>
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

    // The base offset of the batch after the gap. The next three properties describe that batch too.
    private long First { get; init; }

    private long Last { get; init; }

    private uint Crc { get; init; }

    private long MaxTimestampMs { get; init; }

    /// <summary>Notes the base offset of the batch that is stored after the end of the copy.</summary>
    public static GapCheck Announced(long first) => new() { Stage = Step.KnowsPrevious, First = first };

    /// <summary>Begins the fetches that look for the batch before a gap.</summary>
    public static GapCheck LookBack(long first, long copyEnd) =>
        new() { Stage = Step.LooksBack, First = first, AskedOffset = copyEnd - 1 };

    /// <summary>Begins the fetches that check whether another batch overlaps the offsets of the batch after a
    /// gap.</summary>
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

        // If the response has no batch from before the gap, the next fetch goes four times as far back. Compaction may
        // have removed the copy's last batches, and Kafka can miss the batch before a damaged one.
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

        // The source has returned another batch. That is no damage if it is one of the servers that build their batches
        // anew for each fetch. Such a batch begins at the asked offset and has no later timestamp, and the fetch of the
        // next offset must agree.
        if (found.BaseOffset != Last || (found.LastOffset == Last && found.MaxTimestamp > MaxTimestampMs))
        {
            return null;
        }

        return Last + 1 < highWatermark ? this with { Stage = Step.AsksForNext, AskedOffset = Last + 1 } : confirmed;
    }
}
