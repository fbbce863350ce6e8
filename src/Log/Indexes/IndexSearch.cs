using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>Finds the entries on both sides of a number, and reads few pages of the index for that.</summary>
/// <remarks>A part that is unreadable or has only zeros counts as too high, so the result is then an earlier entry.
/// Apache Kafka pads the index of an active segment with zeros, and a power loss can leave some too.</remarks>
/// <param name="isByValue">True to compare the second number of each entry.</param>
internal struct IndexSearch(long target, bool isByValue, int entrySize, int count)
{
    public const int PageBytes = 4096;

    // The number of pages that are chosen by interpolation, which mostly hits because records arrive evenly. After that
    // the search halves the range, which bounds the worst case.
    private const int Guesses = 3;

    private int _high = count;

    /// <summary>The number of entries up to <see cref="Floor"/>.</summary>
    public int Count { get; private set; }

    /// <summary>The last entry that is at most the target.</summary>
    public IndexEntry? Floor { get; private set; }

    /// <summary>The first readable entry above the target.</summary>
    public IndexEntry? Above { get; private set; }

    public readonly bool IsDone => Count >= _high;

    /// <summary>Narrows the search by adjacent entries, of which the first has the given slot.</summary>
    public void Narrow(ReadOnlySpan<byte> entries, int first)
    {
        _high = entries.Length < entrySize ? first : _high;
        for (int low = 0, high = entries.Length / entrySize; low < high;)
        {
            int middle = (low + high) >>> 1;
            var entry = IndexEntry.At(entries, middle, entrySize);
            bool isPadding = entry.Value == 0 && (first + middle > 0 || entry.Key == 0);
            if (!isPadding && NumberOf(entry) <= target)
            {
                low = middle + 1;
                (Count, Floor) = (first + low, entry);
            }
            else
            {
                high = middle;
                (_high, Above) = (first + high, isPadding ? Above : entry);
            }
        }
    }

    public void Finish(IStorageFile file)
    {
        Span<byte> page = stackalloc byte[PageBytes];
        int pageEntries = PageBytes / entrySize;
        for (int step = 0; !IsDone; step++)
        {
            int start = NextSlot(mayGuess: step < Guesses) / pageEntries * pageEntries;
            int first = Math.Max(start, Count);
            Span<byte> wanted = page[..((Math.Min(start + pageEntries, _high) - first) * entrySize)];
            Narrow(wanted[..file.Read(wanted, (long)first * entrySize)], first);
        }
    }

    private readonly int NextSlot(bool mayGuess)
    {
        if (!mayGuess || Above is not { } above)
        {
            return (Count + _high) >>> 1;
        }

        // Positions and relative offsets begin near 0. Only the first page tells where timestamps begin.
        long origin = !isByValue && entrySize > sizeof(long) ? target : 0;
        double lowest = Floor is { } floor ? NumberOf(floor) : origin;
        double share = (target - lowest) / Math.Max(1, NumberOf(above) - lowest);
        return (int)Math.Clamp(Count + (share * (_high - Count)), Count, _high - 1);
    }

    private readonly long NumberOf(IndexEntry entry) => isByValue ? entry.Value : entry.Key;
}
