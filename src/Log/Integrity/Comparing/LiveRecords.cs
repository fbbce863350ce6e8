using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>Computes the part of a <c>LogDigest</c> for a compacted log, from the last committed value of each key. No
/// compaction changes those values, so replicas agree however far each has compacted. Not thread-safe.</summary>
/// <param name="salt">Is new for each comparison, so that two keys with one hash do not mislead the next one.</param>
internal sealed class LiveRecords(LogSnapshot snapshot, DigestRange range, long salt, int maxSlots)
{
    private const long PartMask = DigestRange.MaxParts - 1;

    private readonly KeyTable _keys = new(maxSlots);
    private CleanedTransactions? _transactions;

    /// <summary>Returns false if the records of the batch are malformed.</summary>
    public bool Add(RecordBatchView batch)
    {
        _transactions ??= NewTransactions();
        if (_transactions.IsDispensable(batch) || batch.IsControl)
        {
            return true;
        }

        using RecordReader records = new(batch) { KeyOnlyAboveBytes = RecordReader.MaxHeldBytes };
        while (records.MoveNext())
        {
            ref readonly RecordView record = ref records.Current;
            if (record.HasKey && !record.IsKeySkipped && range.Contains(record.Offset))
            {
                // The low bits hold the part, and the next one tells the value from a deleted key.
                ulong key = RecordDigests.OfKey(record.Key, salt);
                long digest = Digests.Of(record.Offset ^ (long)key, Crc32C.Compute(record.Value)) & ~PartMask;
                _keys.Put(key, record.HasValue ? digest | (PartMask + 1) | (uint)range.PartOf(record.Offset) : 0);
            }
        }

        return records.Error == RecordErrorKind.None;
    }

    /// <inheritdoc cref="KeyTable.SliceSums"/>
    public long[] SliceSums() => _keys.SliceSums();

    /// <summary>Adds the keys of this pass to the sums. Returns true if other keys need another pass.</summary>
    public bool EndPass(long[] sums)
    {
        foreach (long value in _keys.Values)
        {
            sums[value & PartMask] += value;
        }

        _transactions = null;
        return _keys.MoveNext();
    }

    private CleanedTransactions NewTransactions()
    {
        CleanedTransactions transactions = new();
        LogSegment[] segments = [.. snapshot.Parts.Select(static part => part.Segment)];
        transactions.Add(SegmentList.AbortedBetween(segments, range.From, range.To));
        return transactions;
    }
}
