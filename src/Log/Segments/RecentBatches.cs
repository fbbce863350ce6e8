namespace KRaftSharp.Log.Segments;

/// <summary>Caches the positions of a segment's latest batches, so that tail reads need no search.</summary>
/// <remarks>One writer. Readers take no lock, and discard an entry that was overwritten during the read.</remarks>
internal sealed class RecentBatches
{
    private const int Capacity = 128;

    // The number of oldest entries that readers skip, because they are about to be overwritten.
    private const int Margin = 4;

    // Allocated with the first batch. With many partitions, most segments are empty or only read.
    private Ring? _ring;
    private long _count;

    public void Add(long baseOffset, int position)
    {
        Ring ring = _ring ?? new Ring();
        long count = _count;
        int slot = (int)(count & (Capacity - 1));
        Volatile.Write(ref ring.Offsets[slot], -1);
        Volatile.Write(ref ring.Positions[slot], position);
        Volatile.Write(ref ring.Offsets[slot], baseOffset);
        Volatile.Write(ref _ring, ring);
        Volatile.Write(ref _count, count + 1);
    }

    public void Clear()
    {
        for (int i = 0; _ring is { } ring && i < Capacity; i++)
        {
            Volatile.Write(ref ring.Offsets[i], -1);
        }
    }

    /// <summary>Frees the memory. A reader that still has the ring finds no entry.</summary>
    public void Release()
    {
        Clear();
        Volatile.Write(ref _ring, null);
    }

    /// <summary>The position of the batch that starts with exactly this offset.</summary>
    public bool TryFind(long baseOffset, out int position)
    {
        long count = Volatile.Read(ref _count);
        Ring? ring = Volatile.Read(ref _ring);
        long oldest = Math.Max(0, count - Capacity + Margin);
        for (long i = count - 1; ring is not null && i >= oldest; i--)
        {
            int slot = (int)(i & (Capacity - 1));
            long offset = Volatile.Read(ref ring.Offsets[slot]);
            if (offset == baseOffset)
            {
                position = Volatile.Read(ref ring.Positions[slot]);
                return Volatile.Read(ref ring.Offsets[slot]) == baseOffset
                    && Volatile.Read(ref _count) - i < Capacity;
            }

            if (offset >= 0 && offset < baseOffset)
            {
                break;
            }
        }

        position = 0;
        return false;
    }

    private sealed class Ring
    {
        public readonly long[] Offsets = new long[Capacity];
        public readonly int[] Positions = new int[Capacity];

        public Ring() => Array.Fill(Offsets, -1);
    }
}
