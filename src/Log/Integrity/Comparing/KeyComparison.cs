using System.Runtime.InteropServices;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>Compares the last record of each key in a compacted copy and in its source, which compact independently.
/// Not thread-safe.</summary>
/// <remarks>
/// <para>The two logs need not have the same records. Say the source has a=1 at offset 10 and a=2 at offset 50, and the
/// copy has already compacted offset 10 away. An <see cref="OffsetComparison"/> reads both logs side by side. At offset
/// 10 the key becomes open, because only one side has the record. At offset 50 it closes, because both sides have the
/// same later record. Only open keys take memory.</para>
/// <para>A review reads the copy alone, and closes further keys, such as those that both sides have deleted. A key that
/// is written again after the range does not count, because a cleaner may have removed its record on one side. The keys
/// that stay open are the differences. See docs/internals/mirror.md.</para>
/// <para>The keys may not fit into memory, so the caller makes passes, each for a part of the hashes. A pass has these
/// steps:</para>
/// <list type="number">
/// <item>Run an <see cref="OffsetComparison"/> over the range. Whenever <see cref="IsFull"/> stops it, make a review.
/// </item>
/// <item>Make a last review. A review is <see cref="Review"/> for each batch of the copy in order, and then
/// <see cref="EndReview"/>.</item>
/// <item>Call <see cref="Close"/> for each batch of the source after the range.</item>
/// <item>Call <see cref="EndPass"/>, and begin again if it returns true.</item>
/// </list>
/// </remarks>
/// <param name="salt">Is new for each comparison, so that two keys with one hash do not mislead the next one.</param>
/// <param name="maxKeys">The number of open keys at which a review is due, at least 4. Each takes 44 bytes.</param>
public sealed class KeyComparison(DigestRange range, long salt, int maxKeys = 650_000)
{
    private readonly Dictionary<ulong, OpenKey> _open = [];
    private readonly bool[] _differs = new bool[range.Parts];

    // The hashes of the keys of this pass.
    private ulong _lowest;
    private ulong _highest = ulong.MaxValue;

    public bool HasOpenKeys => _open.Count > 0;

    public bool IsFull => _open.Count >= maxKeys;

    /// <summary>The parts of the range in which keys have differed last. They are known after the last pass.</summary>
    public IReadOnlyList<CopyDifference> Differences
    {
        get
        {
            List<CopyDifference> found = [];
            foreach (int part in Enumerable.Range(0, range.Parts).Where(part => _differs[part]))
            {
                new CopyDifference(DifferenceKind.Different, range.StartOf(part), range.StartOf(part + 1))
                    .AddTo(found, continues: part > 0 && _differs[part - 1]);
            }

            return found;
        }
    }

    /// <summary>Closes the keys that a batch has from an offset on.</summary>
    /// <exception cref="InvalidDataException">The batch is damaged.</exception>
    public void Close(RecordBatchView batch, long from)
    {
        using RecordReader records = RecordDigests.Open(batch);
        while (records.MoveNext())
        {
            if (records.Current.Offset >= from)
            {
                _open.Remove(KeyOf(records.Current));
            }
        }

        RecordDigests.CheckEnd(records, batch);
    }

    /// <summary>Takes the next committed batch of the whole copy, also beyond the range.</summary>
    /// <exception cref="InvalidDataException">The batch is damaged.</exception>
    public void Review(RecordBatchView batch)
    {
        using RecordReader records = RecordDigests.Open(batch);
        while (records.MoveNext())
        {
            ref readonly RecordView record = ref records.Current;
            ulong key = KeyOf(record);
            if (record.Offset >= range.From && _open.TryGetValue(key, out OpenKey open))
            {
                open.WasLive = record.Offset < open.First ? record.HasValue : open.WasLive;
                open.IsReplaced = record.Offset >= range.To || (record.Offset > open.Last && record.HasValue);
                _open[key] = open;
            }
        }

        RecordDigests.CheckEnd(records, batch);
    }

    /// <summary>Closes the keys that are deleted on both sides, or that a later record decides. If too many stay, a
    /// further pass takes some of them.</summary>
    public void EndReview()
    {
        bool wasFull = IsFull;
        CloseWhere(static (_, open) =>
            open.IsReplaced || !((open.IsLiveInSource ?? open.WasLive) || (open.IsLiveInCopy ?? open.WasLive)));
        while (wasFull && _open.Count > maxKeys - (maxKeys / 4))
        {
            _highest = _lowest + ((_highest - _lowest) / 2);
            CloseWhere((key, _) => key > _highest);
        }
    }

    /// <summary>Takes the keys that a last review has left open as differences. Returns true if other keys need
    /// another pass.</summary>
    /// <param name="start">The offset below which retention has meanwhile taken the records of one side.</param>
    public bool EndPass(long start)
    {
        foreach (OpenKey open in _open.Values.Where(open => open.Last >= start))
        {
            _differs[range.PartOf(open.Last)] = true;
        }

        _open.Clear();
        if (_highest == ulong.MaxValue)
        {
            return false;
        }

        (_lowest, _highest) = (_highest + 1, _highest + (_highest - _lowest) + 1);
        return true;
    }

    /// <summary>Returns 0 for a record without a key.</summary>
    internal ulong KeyOf(in RecordView record) => record.HasKey ? RecordDigests.OfKey(record.Key, salt) : 0;

    /// <summary>Takes what the two sides have at the next offset.</summary>
    internal void Add(ComparedRecord? theirs, ComparedRecord? ours)
    {
        if (theirs is { } both && both == ours)
        {
            _open.Remove(both.Key);
            return;
        }

        Open(theirs, isCopy: false);
        Open(ours, isCopy: true);
    }

    private void Open(ComparedRecord? found, bool isCopy)
    {
        if (found is not { Key: not 0 } record || record.Key < _lowest || record.Key > _highest)
        {
            return;
        }

        ref OpenKey open = ref CollectionsMarshal.GetValueRefOrAddDefault(_open, record.Key, out bool wasOpen);
        (open.First, open.Last) = (wasOpen ? open.First : record.Offset, record.Offset);
        open = isCopy ? open with { IsLiveInCopy = record.HasValue } : open with { IsLiveInSource = record.HasValue };
    }

    private void CloseWhere(Func<ulong, OpenKey, bool> closes)
    {
        foreach ((ulong key, _) in _open.Where(one => closes(one.Key, one.Value)))
        {
            _open.Remove(key);
        }
    }

    /// <param name="First">The first offset at which the sides differ. Before it, the copy stands for both.</param>
    /// <param name="IsLiveInSource">Null if that side has had no record since then.</param>
    /// <param name="WasLive">True if a review has found that the key had a value before then.</param>
    /// <param name="IsReplaced">True if a review has found that the copy ends with a later value.</param>
    private record struct OpenKey(
        long First, long Last, bool? IsLiveInSource, bool? IsLiveInCopy, bool WasLive, bool IsReplaced);
}
