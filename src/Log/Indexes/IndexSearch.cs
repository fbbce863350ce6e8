using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>Searches a segment's offset index or time index for the last entry at or below a target, and the first
/// entry above it. The caller first passes the newest entries, which are in memory, to <c>Narrow</c>. If that does not
/// settle the search, <c>Finish</c> reads a few pages of the file.</summary>
/// <remarks>A part that is unreadable or is padding counts as too high, so the result is then an earlier entry. Apache
/// Kafka pads the index of an active segment with zeros, and a power loss can leave some too.</remarks>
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

    /// <summary>Narrows the search with a run of consecutive entries.</summary>
    /// <param name="first">The number of the run's first entry within the whole index.</param>
    public void Narrow(ReadOnlySpan<byte> entries, int first)
    {
        _high = entries.Length < entrySize ? first : _high;
        for (int low = 0, high = entries.Length / entrySize; low < high;)
        {
            int middle = (low + high) >>> 1;
            var entry = IndexEntry.At(entries, middle, entrySize);

            // Only the first entry of an index can have the value 0, so a later entry with that value is padding. The
            // first entry is padding only if its key is 0 too.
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

        // Interpolation needs a lower bound. Positions and relative offsets begin near 0, but timestamps can begin
        // anywhere. So a search by timestamp (the time index has the larger entries) that has no Floor yet takes the
        // target as its bound, which makes it read the first page next.
        long origin = !isByValue && entrySize > sizeof(long) ? target : 0;
        double lowest = Floor is { } floor ? NumberOf(floor) : origin;
        double share = (target - lowest) / Math.Max(1, NumberOf(above) - lowest);
        return (int)Math.Clamp(Count + (share * (_high - Count)), Count, _high - 1);
    }

    private readonly long NumberOf(IndexEntry entry) => isByValue ? entry.Value : entry.Key;
}
