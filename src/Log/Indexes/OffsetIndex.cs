using System.Buffers.Binary;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>A sparse index from the last offset of a batch to its position in the segment.</summary>
/// <remarks>
/// <code>
/// entry, big-endian:  offset size
///                          0    4  last offset of the batch, minus the segment's base offset
///                          4    4  position of the batch in the segment
/// </code>
/// </remarks>
internal sealed class OffsetIndex(IStorage storage, string directory, long baseOffset) : IDisposable
{
    public const int EntrySize = 8;

    private readonly IndexFile _file = new(storage, directory, baseOffset, SegmentFiles.OffsetIndex, EntrySize);

    public int Count => _file.Count;

    public IndexFile File => _file;

    public bool IsFull(int maxBytes) => Count >= maxBytes / EntrySize;

    /// <summary>
    /// The last entry whose offset is at most <paramref name="offset"/>; the segment's start if none.
    /// </summary>
    public (long Offset, int Position) Lookup(long offset) =>
        Decode(_file.Find(offset - baseOffset).Floor) ?? (baseOffset, 0);

    public (long Offset, int Position)? Last => Decode(_file.Last);

    /// <summary>The first entry beyond a position; null if none.</summary>
    public (long Offset, int Position)? After(int position) => Decode(_file.Find(position, isByValue: true).Above);

    /// <summary>Returns the last indexed position up to a position (or 0), and the next one (or the maximum).</summary>
    public (int Before, int After) PositionsAround(int position)
    {
        IndexSearch found = _file.Find(position, isByValue: true);
        return (found.Floor?.Value ?? 0, found.Above?.Value ?? int.MaxValue);
    }

    public void Append(long offset, int position)
    {
        Span<byte> entry = stackalloc byte[EntrySize];
        BinaryPrimitives.WriteInt32BigEndian(entry, (int)(offset - baseOffset));
        BinaryPrimitives.WriteInt32BigEndian(entry[sizeof(int)..], position);
        _file.Append(entry);
    }

    /// <summary>Drops the entries at or above an offset.</summary>
    public void TruncateToOffset(long offset) => _file.TruncateTo(_file.Find(offset - baseOffset - 1).Count);

    public void Clear() => _file.TruncateTo(0);

    public void Dispose() => _file.Dispose();

    public static int PositionAt(ReadOnlySpan<byte> entries, int slot) => IndexEntry.At(entries, slot, EntrySize).Value;

    public long OffsetAt(ReadOnlySpan<byte> entries, int slot) =>
        baseOffset + IndexEntry.At(entries, slot, EntrySize).Key;

    private (long Offset, int Position)? Decode(IndexEntry? entry) =>
        entry is (long offset, int position) ? (baseOffset + offset, position) : null;
}
