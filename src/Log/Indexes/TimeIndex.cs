using System.Buffers.Binary;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>A sparse index from a timestamp to the first batch of the segment that reached it.</summary>
/// <remarks>
/// <code>
/// entry, big-endian:  offset size
///                          0    8  the greatest timestamp so far
///                          8    4  last offset of the batch that has it, minus the segment's base offset
/// </code>
/// </remarks>
internal sealed class TimeIndex(IStorage storage, string directory, long baseOffset) : IDisposable
{
    public const int EntrySize = 12;

    private readonly IndexFile _file = new(storage, directory, baseOffset, SegmentFiles.TimeIndex, EntrySize);

    public int Count => _file.Count;

    public IndexFile File => _file;

    /// <summary>Reserves one entry for sealing the segment.</summary>
    public bool IsFull(int maxBytes) => Count >= (maxBytes / EntrySize) - 1;

    public (long TimestampMs, long Offset)? Last => Decode(_file.Last);

    /// <summary>The last entry whose timestamp is at most <paramref name="timestampMs"/>; null if none.</summary>
    public (long TimestampMs, long Offset)? Lookup(long timestampMs) => Decode(_file.Find(timestampMs).Floor);

    /// <summary>Adds an entry if its timestamp is greater than the last one's.</summary>
    public void AppendIfGreater(long timestampMs, long offset)
    {
        if (timestampMs < 0 || (Last is { } last && timestampMs <= last.TimestampMs))
        {
            return;
        }

        Span<byte> entry = stackalloc byte[EntrySize];
        BinaryPrimitives.WriteInt64BigEndian(entry, timestampMs);
        BinaryPrimitives.WriteInt32BigEndian(entry[sizeof(long)..], (int)(offset - baseOffset));
        _file.Append(entry);
    }

    /// <summary>Drops the entries at or above an offset.</summary>
    public void TruncateToOffset(long offset) =>
        _file.TruncateTo(_file.Find(offset - baseOffset - 1, isByValue: true).Count);

    public void Clear() => _file.TruncateTo(0);

    public void Dispose() => _file.Dispose();

    public static long TimestampAt(ReadOnlySpan<byte> entries, int slot) => IndexEntry.At(entries, slot, EntrySize).Key;

    public long OffsetAt(ReadOnlySpan<byte> entries, int slot) =>
        baseOffset + IndexEntry.At(entries, slot, EntrySize).Value;

    private (long TimestampMs, long Offset)? Decode(IndexEntry? entry) =>
        entry is (long timestampMs, int offset) ? (timestampMs, baseOffset + offset) : null;
}
