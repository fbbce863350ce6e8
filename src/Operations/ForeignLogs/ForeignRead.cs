using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The batches of one partition in a fetch response that continue a copy: whole, in order, and in format 2.
/// Mirrors and backups take all their records through it.</summary>
internal sealed class ForeignRead
{
    private readonly ReadPosition _from;

    /// <param name="checksCrc">False if the receiver of the batches does that.</param>
    public ForeignRead(ReadPosition from, ReadOnlyMemory<byte> records, long highWatermark, bool checksCrc)
    {
        records = LegacyBatches.Upgrade(records);
        (_from, NextOffset) = (from, from.Offset);
        int start = 0;
        RecordBatchEnumerator batches = new(records.Span);
        while (batches.MoveNext())
        {
            RecordBatchView batch = batches.Current;
            bool isFirst = !HasCompared;
            if (isFirst && batch.LastOffsetDelta >= 0 && batch.LastOffset < from.FetchOffset)
            {
                // A server may begin its response before the offset.
                start = batches.BytesUsed;
                continue;
            }

            HasCompared = true;
            if ((Check(batch, checksCrc) ?? (isFirst ? CheckFirst(batch) : CheckOrder(batch))) is { } refused)
            {
                End = refused;
                return;
            }

            if (from.RepeatsLastBatch && batch.BaseOffset < from.Offset)
            {
                (start, RepeatedMark) = (batches.BytesUsed, ForeignLog.MarkOf(batch));
                continue;
            }

            if (CheckLimits(batch, highWatermark) is { } limit)
            {
                End = limit;
                return;
            }

            HasGap |= ForeignLog.HasGap(NextOffset, batch);
            (NextOffset, Epoch) = (batch.NextOffset, Math.Max(Epoch, batch.PartitionLeaderEpoch));
            Batches = records[start..batches.BytesUsed];
        }

        End = batches.Error == RecordErrorKind.None ? ReadEnd.Exhausted : ReadEnd.Damaged;
    }

    public ReadOnlyMemory<byte> Batches { get; }

    /// <summary>The end of the copy with these batches.</summary>
    public long NextOffset { get; }

    /// <summary>The highest leader epoch of the batches, or -1.</summary>
    public int Epoch { get; } = -1;

    /// <summary>True if compaction has removed records.</summary>
    public bool HasGap { get; }

    /// <summary>True if the response had a batch to compare with the end of the copy.</summary>
    public bool HasCompared { get; }

    /// <summary>The mark of the copy's last batch, if the response has repeated it.</summary>
    public long? RepeatedMark { get; }

    public ReadEnd End { get; }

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
        batch.IsLegacy || batch.BaseOffset < 0 || batch.NextOffset <= batch.BaseOffset
        || (checksCrc && !batch.IsCrcValid())
            ? ReadEnd.Damaged
            : null;

    private ReadEnd? CheckFirst(RecordBatchView batch)
    {
        bool spansEnd = batch.BaseOffset < _from.Offset && batch.NextOffset > _from.Offset;
        if (spansEnd && _from.RepeatsLastBatch)
        {
            // Some servers cut their batches for each fetch. The next one shows if this batch really spans the end.
            return ReadEnd.Exhausted;
        }

        bool differs = (spansEnd && !_from.IsStart)
            || (batch.PartitionLeaderEpoch >= 0 && batch.PartitionLeaderEpoch < _from.MinEpoch)
            || (batch.NextOffset == _from.Offset && (_from.LastMark, ForeignLog.MarkOf(batch)) is ({ } ours, { } theirs)
                && ours != theirs);
        return differs ? Check(batch, checksCrc: true) ?? ReadEnd.OtherLog : null;
    }

    private ReadEnd? CheckOrder(RecordBatchView batch) => batch.BaseOffset < NextOffset ? ReadEnd.Damaged : null;

    private ReadEnd? CheckLimits(RecordBatchView batch, long highWatermark)
    {
        if (batch.LastOffset >= highWatermark)
        {
            return Batches.IsEmpty && NextOffset < highWatermark ? ReadEnd.BeyondEnd : ReadEnd.Exhausted;
        }

        return _from.MaxEpoch >= 0 && batch.PartitionLeaderEpoch > _from.MaxEpoch ? ReadEnd.NewEpoch : null;
    }
}
