using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>Checks one partition's part of a fetch response from another cluster, and picks the batches that continue a
/// copy. Mirrors and backups take all their records through it.</summary>
/// <remarks>
/// <para>Say the copy ends at offset 110 (<see cref="ReadPosition"/>), and the response has the batches 100 to 109, 110
/// to 119 and 130 to 139. The first is only compared with the copy's last batch, to see that this is the same log. The
/// second is taken. The third follows a gap, which can come from compaction or from a damaged offset, so it is taken
/// only if its neighbors agree (<see cref="GapCheck"/>).</para>
/// <para>The constructor does all the work. <see cref="Batches"/> then has whole batches in order and in format 2, and
/// <see cref="End"/> says why there are no more. See docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class ForeignRead
{
    private readonly ReadPosition _from;
    private readonly ForeignResponse _response;
    private long? _damagedOffset;

    /// <param name="checksCrc">False if the receiver of the batches does that.</param>
    public ForeignRead(ReadPosition from, ForeignResponse response, bool checksCrc)
    {
        _response = response with { Records = LegacyBatches.Upgrade(response.Records) };
        (_from, NextOffset, Gap) = (from, from.Offset, from.Gap);
        if (from.Gap.AskedOffset is null)
        {
            End = Take(checksCrc);
        }
        else
        {
            GapCheck? after = from.Gap.After(_response, from.Offset);
            (Gap, End) = (after ?? default, after is null ? ReadEnd.Disputed : ReadEnd.Exhausted);
        }
    }

    public ReadOnlyMemory<byte> Batches { get; private set; }

    /// <summary>The end of the copy with these batches.</summary>
    public long NextOffset { get; private set; }

    /// <summary>The offset at which the batch should begin that is damaged or disputed.</summary>
    public long DamagedOffset => _damagedOffset ?? NextOffset;

    /// <summary>The state of the check of a gap at <see cref="NextOffset"/>. The next position must have it.</summary>
    public GapCheck Gap { get; private set; }

    /// <summary>The highest leader epoch of the batches, or -1.</summary>
    public int Epoch { get; private set; } = -1;

    /// <summary>True if compaction has removed records.</summary>
    public bool HasGap { get; private set; }

    /// <summary>True if the response had a batch to compare with the end of the copy.</summary>
    public bool HasCompared { get; private set; }

    /// <summary>The timestamp by which the copy's last batch is recognized, if the response has repeated that batch.
    /// </summary>
    public long? RepeatedMark { get; private set; }

    public ReadEnd End { get; }

    /// <summary>True if the response has only prepared the next fetch, which shows whether the copy can go on.
    /// </summary>
    public bool IsPreliminary => End == ReadEnd.Exhausted && Batches.IsEmpty && NextOffset < _response.HighWatermark
        && (Gap != _from.Gap || (HasCompared && _from.RepeatsLastBatch));

    /// <summary>True if the marker of an open transaction can have been in a gap. The producer's next marker would
    /// then decide it, and could commit aborted records.</summary>
    /// <param name="producers">Those with a transaction that was open for so long that its marker can have expired.
    /// </param>
    public bool MayHideMarker(IEnumerable<long> producers)
    {
        HashSet<long> open = [.. producers];
        long next = _from.Offset;
        for (RecordBatchEnumerator batches = new(Batches.Span); open.Count > 0 && batches.MoveNext();)
        {
            RecordBatchView batch = batches.Current;
            if (batch.BaseOffset > next || (batch.IsControl && open.Remove(batch.ProducerId) && batch.RecordCount == 0))
            {
                return true;
            }

            next = batch.NextOffset;
        }

        return false;
    }

    private static ReadEnd? Check(RecordBatchView batch, bool checksCrc) =>
        batch.IsLegacy || (checksCrc && !batch.IsCrcValid())
        || BatchOrder.Judge(expected: 0, batch.BaseOffset, batch.LastOffset) == OrderVerdict.Damaged
            ? ReadEnd.Damaged
            : null;

    private ReadEnd Take(bool checksCrc)
    {
        ReadOnlyMemory<byte> records = _response.Records;
        int start = 0;
        RecordBatchEnumerator batches = new(records.Span);
        while (batches.MoveNext())
        {
            RecordBatchView batch = batches.Current;
            bool isFirst = !HasCompared;
            if (isFirst && batch is { BaseOffset: >= 0, LastOffsetDelta: >= 0 } && batch.LastOffset < _from.FirstOffset)
            {
                // A server may begin its response before the offset.
                start = batches.BytesUsed;
                continue;
            }

            HasCompared = true;
            long? next = BatchOrder.BaseOffsetOf(records.Span[batches.BytesUsed..]);
            bool isRepeated = isFirst && _from.RepeatsLastBatch && batch.BaseOffset < _from.Offset;
            if ((Check(batch, checksCrc) ?? CheckOverlap(batch, next) ?? (isFirst ? CheckFirst(batch) : null)
                ?? (isRepeated ? null : CheckOrder(batch, next) ?? CheckEpoch(batch))) is { } refused)
            {
                return refused;
            }

            Gap = next > batch.NextOffset ? GapCheck.Announced(next.Value) : default;
            if (isRepeated)
            {
                (start, RepeatedMark) = (batches.BytesUsed, ForeignLog.MarkOf(batch));
                continue;
            }

            HasGap |= ForeignLog.HasGap(NextOffset, batch);
            (NextOffset, Epoch) = (batch.NextOffset, Math.Max(Epoch, batch.PartitionLeaderEpoch));
            Batches = records[start..batches.BytesUsed];
        }

        return batches.Error == RecordErrorKind.None ? ReadEnd.Exhausted : ReadEnd.Damaged;
    }

    /// <summary>Holds back a batch that the next one overlaps, even if it is sound itself. If it were copied, the next
    /// fetch would begin at its end and hide the damage, because the source skips a batch whose offsets have shrunk.
    /// </summary>
    private ReadEnd? CheckOverlap(RecordBatchView batch, long? next)
    {
        if (!BatchOrder.Overlaps(batch.LastOffset, next))
        {
            return null;
        }

        _damagedOffset = batch.BaseOffset == NextOffset && batch.IsCrcValid() ? batch.NextOffset : null;
        return ReadEnd.Disputed;
    }

    private ReadEnd? CheckFirst(RecordBatchView batch)
    {
        bool spansEnd = batch.BaseOffset < _from.Offset && batch.NextOffset > _from.Offset;
        if (spansEnd && _from.RepeatsLastBatch)
        {
            // Some servers build their batches anew for each fetch, so a batch that spans the end of the copy proves
            // nothing yet. The next fetch begins at that end, and shows whether the stored batch really spans it.
            return ReadEnd.Exhausted;
        }

        bool differs = (spansEnd && !_from.IsStart)
            || (batch.PartitionLeaderEpoch >= 0 && batch.PartitionLeaderEpoch < _from.MinEpoch)
            || (batch.NextOffset == _from.Offset && (_from.LastMark, ForeignLog.MarkOf(batch)) is ({ } ours, { } theirs)
                && ours != theirs);
        return differs ? Check(batch, checksCrc: true) ?? ReadEnd.OtherLog : null;
    }

    private ReadEnd? CheckOrder(RecordBatchView batch, long? next)
    {
        (long first, long end) = (batch.BaseOffset, _response.HighWatermark);
        bool isStart = _from.IsStart && Batches.IsEmpty;
        switch (BatchOrder.Judge(NextOffset, first, batch.LastOffset, end, next, isStart))
        {
            case OrderVerdict.Damaged:
                // Kafka reads its high watermark before its records, so a batch beyond it can just be newer. The next
                // fetch shows whether the contradiction lasts.
                return Batches.IsEmpty && NextOffset < end ? ReadEnd.Disputed : ReadEnd.Exhausted;
            case var _ when first > NextOffset && !isStart && !Gap.KnowsPrevious(first)
                && _response.LogStart >= 0 && _response.LogStart < NextOffset:
                Gap = GapCheck.LookBack(first, NextOffset);
                return ReadEnd.Exhausted;
            case OrderVerdict.NeedsNext when !Gap.KnowsBoth(first):
                // After other batches, the next response begins with this one, and can bring the batch after it.
                // If this batch is already the first one, GapCheck must ask for its successor with further fetches.
                Gap = Batches.IsEmpty ? GapCheck.LookAhead(batch) : Gap;
                return ReadEnd.Exhausted;
            default:
                return null;
        }
    }

    private ReadEnd? CheckEpoch(RecordBatchView batch) =>
        _from.MaxEpoch >= 0 && batch.PartitionLeaderEpoch > _from.MaxEpoch ? ReadEnd.NewEpoch : null;
}
