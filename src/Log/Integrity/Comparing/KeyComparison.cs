using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>Compares the last record of each key in a compacted copy and in its source, which compact independently.
/// Not thread-safe.</summary>
/// <remarks>A pass takes the committed batches of both logs in the range, and then those after it. A key that is
/// written again after the range does not count, because a cleaner may have removed its record on one side.</remarks>
/// <param name="salt">Is new for each comparison, so that two keys with one hash do not mislead the next one.</param>
/// <param name="maxSlots">Limits the memory. More keys than three eighths of it take further passes.</param>
public sealed class KeyComparison(DigestRange range, long salt, int maxSlots = 1 << 21)
{
    // The low bits of a value hold the part. The next one tells it from a deleted key, and the next names the side.
    private const long PartMask = DigestRange.MaxParts - 1;
    private const long LiveBit = PartMask + 1;
    private const long CopyBit = 2 * LiveBit;

    private readonly KeyTable _keys = new(maxSlots);
    private readonly long[] _sums = new long[range.Parts];

    /// <summary>The parts of the range whose last records differ. They are known after the last pass.</summary>
    public IReadOnlyList<CopyDifference> Differences
    {
        get
        {
            List<CopyDifference> found = [];
            foreach (int part in Enumerable.Range(0, range.Parts).Where(part => _sums[part] != 0))
            {
                new CopyDifference(DifferenceKind.Different, range.StartOf(part), range.StartOf(part + 1))
                    .AddTo(found, continues: part > 0 && _sums[part - 1] != 0);
            }

            return found;
        }
    }

    /// <exception cref="InvalidDataException">The batch is damaged.</exception>
    public void Add(RecordBatchView batch, bool isCopy)
    {
        using RecordReader records = RecordDigests.Open(batch);
        while (records.MoveNext())
        {
            ref readonly RecordView record = ref records.Current;
            if (!record.HasKey || record.Offset < range.From)
            {
                continue;
            }

            // The two sides of a key are neighbors, so that one pass has both.
            ulong key = RecordDigests.OfKey(record.Key, salt) & ~1UL;
            if (record.Offset >= range.To)
            {
                _keys.Put(key, 0);
                _keys.Put(key + 1, 0);
                continue;
            }

            long value = (RecordDigests.Of(record) & -(2 * CopyBit)) | LiveBit | (uint)range.PartOf(record.Offset);
            (key, value) = isCopy ? (key + 1, value | CopyBit) : (key, value);
            _keys.Put(key, record.HasValue ? value : 0);
        }

        RecordDigests.CheckEnd(records, batch);
    }

    /// <summary>Returns true if other keys need another pass.</summary>
    public bool EndPass()
    {
        foreach (long value in _keys.Values)
        {
            _sums[value & PartMask] += (value & CopyBit) == 0 ? value : CopyBit - value;
        }

        return _keys.MoveNext();
    }
}
