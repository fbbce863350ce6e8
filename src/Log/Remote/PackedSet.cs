using System.Buffers;
using System.Collections.Immutable;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote;

/// <summary>Sorted byte strings, packed into pages so that an entry costs little more than its bytes. Immutable. A
/// change or a lookup takes logarithmic time.</summary>
internal sealed class PackedSet
{
    private const int MaxPageEntries = 32;
    private const int MaxLengthBytes = 5;

    // A page has each entry after its length, and is never empty.
    private readonly ImmutableList<byte[]> _pages;

    private PackedSet(ImmutableList<byte[]> pages) => _pages = pages;

    public static PackedSet Of(IEnumerable<ReadOnlyMemory<byte>> entries)
    {
        List<ReadOnlyMemory<byte>> sorted = [.. entries];
        sorted.Sort(Compare);
        return new([.. sorted.Chunk(MaxPageEntries).Select(Pack)]);
    }

    /// <summary>Returns the entries that sort at or after a key, in order.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> From(ReadOnlyMemory<byte> key)
    {
        for (int page = PageOf(key); page < _pages.Count; page++)
        {
            for (ReadOnlyMemory<byte> rest = _pages[page]; !rest.IsEmpty;)
            {
                if (Take(ref rest) is var entry && Compare(entry, key) >= 0)
                {
                    yield return entry;
                }
            }
        }
    }

    public IEnumerable<ReadOnlyMemory<byte>> Backward() =>
        Enumerable.Range(1, _pages.Count).SelectMany(back => Enumerable.Reverse(Unpack(_pages[^back])));

    public PackedSet With(ReadOnlyMemory<byte> entry) => _pages.IsEmpty
        ? Of([entry])
        : Change(entry, page => page.Insert(page.FindLastIndex(one => Compare(one, entry) < 0) + 1, entry));

    /// <param name="entry">An entry of the set.</param>
    public PackedSet Without(ReadOnlyMemory<byte> entry) =>
        Change(entry, page => page.RemoveAt(page.FindIndex(one => Compare(one, entry) == 0)));

    private static int Compare(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) =>
        one.Span.SequenceCompareTo(other.Span);

    private static ReadOnlyMemory<byte> Take(ref ReadOnlyMemory<byte> rest)
    {
        WireReader reader = new(rest);
        ReadOnlyMemory<byte> entry = reader.ReadBytes(compact: true);
        rest = rest[reader.Position..];
        return entry;
    }

    private static List<ReadOnlyMemory<byte>> Unpack(ReadOnlyMemory<byte> page)
    {
        List<ReadOnlyMemory<byte>> entries = new(MaxPageEntries + 1);
        while (!page.IsEmpty)
        {
            entries.Add(Take(ref page));
        }

        return entries;
    }

    private static byte[] Pack(IReadOnlyList<ReadOnlyMemory<byte>> entries)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(entries.Sum(static one => MaxLengthBytes + one.Length));
        WireWriter writer = new(buffer.Memory.Span);
        foreach (ReadOnlyMemory<byte> entry in entries)
        {
            writer.WriteBytes(entry, compact: true);
        }

        return buffer.Memory[..writer.Position].ToArray();
    }

    /// <summary>Returns the last page that begins at or before a key, or else the first.</summary>
    private int PageOf(ReadOnlyMemory<byte> key)
    {
        (int low, int high) = (0, _pages.Count - 1);
        while (low < high)
        {
            int middle = high - ((high - low) / 2);
            ReadOnlyMemory<byte> page = _pages[middle];
            (low, high) = Compare(Take(ref page), key) <= 0 ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    private PackedSet Change(ReadOnlyMemory<byte> key, Action<List<ReadOnlyMemory<byte>>> change)
    {
        const int Half = MaxPageEntries / 2;
        int at = PageOf(key);
        List<ReadOnlyMemory<byte>> entries = Unpack(_pages[at]);
        change(entries);
        return new(entries.Count switch
        {
            0 => _pages.RemoveAt(at),
            <= MaxPageEntries => _pages.SetItem(at, Pack(entries)),
            _ => _pages.SetItem(at, Pack(entries[..Half])).Insert(at + 1, Pack(entries[Half..])),
        });
    }
}
