using System.Buffers.Binary;

namespace KRaftSharp.Log.Indexes;

/// <summary>An entry of the offset index or the time index. Both numbers grow from one entry to the next.</summary>
internal readonly record struct IndexEntry(long Key, int Value)
{
    public static IndexEntry At(ReadOnlySpan<byte> entries, int slot, int entrySize)
    {
        ReadOnlySpan<byte> entry = entries.Slice(slot * entrySize, entrySize);
        long key = entrySize > sizeof(long)
            ? BinaryPrimitives.ReadInt64BigEndian(entry)
            : BinaryPrimitives.ReadInt32BigEndian(entry);
        return new(key, BinaryPrimitives.ReadInt32BigEndian(entry[^sizeof(int)..]));
    }
}
