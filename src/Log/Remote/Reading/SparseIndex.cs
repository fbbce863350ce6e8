using System.Buffers.Binary;
using KRaftSharp.Log.Indexes;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Looks up entries in the bytes of an offset index or a time index.</summary>
/// <remarks>The bytes have no checksum, so the caller compares each entry with the batch that it names.</remarks>
internal static class SparseIndex
{
    /// <summary>Returns the slot of the last entry below an offset, or -1.</summary>
    public static int SlotBelowOffset(byte[] index, long baseOffset, long offset) => SlotBelow(
        index, OffsetIndex.EntrySize, slot => OffsetEntry(index, baseOffset, slot).Offset < offset);

    public static (long Offset, int Position) OffsetEntry(byte[] index, long baseOffset, int slot)
    {
        ReadOnlySpan<byte> entry = index.AsSpan(slot * OffsetIndex.EntrySize);
        return (baseOffset + BinaryPrimitives.ReadInt32BigEndian(entry),
            BinaryPrimitives.ReadInt32BigEndian(entry[sizeof(int)..]));
    }

    /// <summary>Returns the last entry below a time, or null.</summary>
    public static (long TimestampMs, long Offset)? EntryBelowTime(byte[] index, long baseOffset, long timestampMs)
    {
        int found = SlotBelow(index, TimeIndex.EntrySize, slot => Entry(slot).TimestampMs < timestampMs);
        return found < 0 ? null : Entry(found);

        (long TimestampMs, long Offset) Entry(int slot)
        {
            ReadOnlySpan<byte> entry = index.AsSpan(slot * TimeIndex.EntrySize);
            return (BinaryPrimitives.ReadInt64BigEndian(entry),
                baseOffset + BinaryPrimitives.ReadInt32BigEndian(entry[sizeof(long)..]));
        }
    }

    private static int SlotBelow(byte[] index, int entrySize, Func<int, bool> isBelow)
    {
        // Kafka allocates an index file ahead, so it can end in zeros.
        int usedBytes = index.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        (int low, int high) = (0, Math.Min(index.Length / entrySize, (usedBytes + entrySize - 1) / entrySize));
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = isBelow(middle) ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }
}
