using System.Buffers.Binary;

namespace KRaftSharp.Log.Indexes;

/// <summary>An entry of the offset index or the time index. Both numbers grow from one entry to the next.</summary>
/// <param name="Key">In the offset index, an offset minus the segment's base offset. In the time index, a
/// timestamp.</param>
/// <param name="Value">In the offset index, a position in the segment. In the time index, an offset minus the segment's
/// base offset.</param>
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
