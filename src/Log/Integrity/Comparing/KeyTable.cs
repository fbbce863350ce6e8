namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>A hash table of bounded size with the last value of each key, for the digest of a compacted log
/// (<c>LiveRecords</c>). It takes only the keys whose hashes lie in one interval, its slice. When it is full, it gives
/// up the upper half of the slice, and a later pass over the log takes those keys. Not thread-safe.</summary>
/// <param name="maxSlots">A power of two. Each slot takes 16 bytes.</param>
internal sealed class KeyTable(int maxSlots)
{
    /// <summary>The number of <see cref="SliceSums"/> of a table that has all keys.</summary>
    public const int Slices = 24;

    private const int FirstSlots = 16;

    private (ulong Key, long Value)[] _slots = [];
    private int _count;

    // A key of 0 marks a free slot.
    private ulong _lowest = 1;
    private ulong _highest = ulong.MaxValue;

    /// <summary>The values of the slice. They are 0 for free slots and deleted keys.</summary>
    public IEnumerable<long> Values => _slots.Select(static slot => slot.Value);

    /// <param name="value">0 deletes the key.</param>
    public void Put(ulong key, long value)
    {
        while (_count >= _slots.Length - (_slots.Length / 4))
        {
            MakeRoom();
        }

        if (key >= _lowest && key <= _highest)
        {
            Set(key, value);
        }
    }

    /// <summary>Returns the sums of the values of the first pass, for slices that begin at the lowest hash and double
    /// in width, as far as the table has all their keys. Two replicas can then compare the widest slice that both have,
    /// even if one table has been full more often.</summary>
    public long[] SliceSums()
    {
        long[] sums = new long[Slices];
        foreach ((ulong key, long value) in _slots)
        {
            sums[SliceOf(key)] += value;
        }

        for (int i = 1; i < Slices; i++)
        {
            sums[i] += sums[i - 1];
        }

        return sums[..(SliceOf(_highest) + 1)];

        static int SliceOf(ulong key) => Math.Max(0, Slices - 1 - (int)ulong.LeadingZeroCount(key - 1));
    }

    /// <summary>Empties the table for the next slice. Returns false if there is none.</summary>
    public bool MoveNext()
    {
        if (_highest == ulong.MaxValue)
        {
            return false;
        }

        ulong width = _highest - _lowest;
        _lowest = _highest + 1;
        _highest = _lowest + Math.Min(width + 1, ulong.MaxValue - _lowest);
        _slots.AsSpan().Clear();
        _count = 0;
        return true;
    }

    private void Set(ulong key, long value)
    {
        int at = (int)key & (_slots.Length - 1);
        while (_slots[at].Key != key && _slots[at].Key != 0)
        {
            at = (at + 1) & (_slots.Length - 1);
        }

        if (_slots[at].Key == key || value != 0)
        {
            _count += _slots[at].Key == key ? 0 : 1;
            _slots[at] = (key, value);
        }
    }

    private void MakeRoom()
    {
        (ulong Key, long Value)[] old = _slots;
        if (old.Length < maxSlots)
        {
            _slots = new (ulong, long)[Math.Min(Math.Max(2 * old.Length, FirstSlots), maxSlots)];
        }
        else
        {
            _highest = _lowest + ((_highest - _lowest) / 2);
        }

        // From a free slot on, each key moves only backwards, so the table can be its own target.
        int free = Array.FindIndex(old, static slot => slot.Key == 0);
        _count = 0;
        for (int i = 0; i < old.Length; i++)
        {
            int at = (free + i) & (old.Length - 1);
            (ulong key, long value) = old[at];
            old[at] = default;
            if (value != 0 && key <= _highest)
            {
                Set(key, value);
            }
        }
    }
}
