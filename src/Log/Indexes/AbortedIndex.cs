using System.Buffers.Binary;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Indexes;

/// <summary>A segment's transaction index: the transactions aborted in it, in marker order.</summary>
/// <remarks>
/// <code>
/// entry, big-endian:  offset size
///                          0    2  version (0)
///                          2    8  producer id
///                         10    8  first offset
///                         18    8  last offset, that of the marker
///                         26    8  last stable offset
/// </code>
/// One writer; any thread reads what is published. A flush appends to the file. The entries stay in memory, because a
/// reader could not tell a wrong one in the file, and would then show aborted records.
/// </remarks>
internal sealed class AbortedIndex
{
    public const int EntrySize = 34;

    private volatile AppendList<AbortedTransaction> _entries = AppendList<AbortedTransaction>.Empty;

    // The number of entries to which the next write can append.
    private int _stored;
    private long _checksum = -1;

    public int Count => _entries.Count;

    /// <summary>True if the file is out of date.</summary>
    public bool IsChanged { get; private set; }

    /// <summary>Any thread.</summary>
    public AppendList<AbortedTransaction> Entries => _entries;

    /// <summary>The CRC-32C of the file with the changes that were taken; null without a file. Any thread.</summary>
    public uint? Checksum
    {
        get => Volatile.Read(ref _checksum) is >= 0 and long sum ? (uint)sum : null;
        private set => Volatile.Write(ref _checksum, value ?? -1L);
    }

    /// <summary>Reads the file. Returns false if it is malformed or does not match the segment.</summary>
    public bool TryLoad(IStorage storage, string path, long baseOffset, long limitOffset)
    {
        byte[] bytes = storage.FileExists(path) ? storage.ReadAllBytes(path) : [];
        AbortedTransaction[]? entries = TryParse(bytes, baseOffset, limitOffset);
        _entries = new(entries ?? []);
        (_stored, Checksum) = (Count, Count > 0 ? Crc32C.Compute(bytes) : null);
        return entries is not null;
    }

    /// <summary>Returns null if the bytes are malformed or do not match the segment.</summary>
    public static AbortedTransaction[]? TryParse(ReadOnlySpan<byte> bytes, long baseOffset, long limitOffset)
    {
        if (bytes.Length % EntrySize != 0)
        {
            return null;
        }

        var entries = new AbortedTransaction[bytes.Length / EntrySize];
        long last = baseOffset - 1;
        for (int i = 0; i < entries.Length; i++)
        {
            ReadOnlySpan<byte> entry = bytes.Slice(i * EntrySize, EntrySize);
            entries[i] = new AbortedTransaction(
                BinaryPrimitives.ReadInt64BigEndian(entry[2..]),
                BinaryPrimitives.ReadInt64BigEndian(entry[10..]),
                BinaryPrimitives.ReadInt64BigEndian(entry[18..]),
                BinaryPrimitives.ReadInt64BigEndian(entry[26..]));
            if (entries[i].LastOffset <= last || entries[i].LastOffset >= limitOffset
                || entries[i].FirstOffset > entries[i].LastOffset)
            {
                return null;
            }

            last = entries[i].LastOffset;
        }

        return entries;
    }

    /// <summary>Returns the index of the first entry whose marker is at or after an offset, or the count.</summary>
    public static int FirstFrom(IReadOnlyList<AbortedTransaction> entries, long offset) =>
        entries.CountBelow(offset, static entry => entry.LastOffset);

    /// <summary>Appends a transaction if its marker is after the last entry.</summary>
    public void AppendIfNew(in AbortedTransaction transaction)
    {
        if (Count == 0 || _entries[^1].LastOffset < transaction.LastOffset)
        {
            (_entries, IsChanged) = (_entries.With(transaction), true);
        }
    }

    /// <summary>Drops the entries whose markers lie at or beyond an offset.</summary>
    public void TruncateTo(long offset)
    {
        if (FirstFrom(_entries, offset) is int kept && kept < Count)
        {
            (_entries, _stored, IsChanged) = (_entries.Prefix(kept), kept < _stored ? 0 : _stored, true);
        }
    }

    /// <summary>Removes all entries. The next write also clears the file.</summary>
    public void Clear() => (_entries, _stored, IsChanged) = (AppendList<AbortedTransaction>.Empty, 0, true);

    /// <summary>Returns null if the file is up to date.</summary>
    public AbortedChanges? TakeChanges()
    {
        if (!IsChanged)
        {
            return null;
        }

        AbortedChanges changes = new(_entries, _stored);
        byte[] added = Format(_entries.Span[_stored..]);
        uint sum = _stored > 0 ? Crc32C.Append(Checksum!.Value, added) : Crc32C.Compute(added);
        (Checksum, _stored, IsChanged) = (Count > 0 ? sum : null, Count, false);
        return changes;
    }

    public byte[] ToBytes() => Format(_entries.Span);

    public static byte[] Format(ReadOnlySpan<AbortedTransaction> entries)
    {
        byte[] bytes = new byte[entries.Length * EntrySize];
        for (int i = 0; i < entries.Length; i++)
        {
            Span<byte> entry = bytes.AsSpan(i * EntrySize, EntrySize);
            BinaryPrimitives.WriteInt64BigEndian(entry[2..], entries[i].ProducerId);
            BinaryPrimitives.WriteInt64BigEndian(entry[10..], entries[i].FirstOffset);
            BinaryPrimitives.WriteInt64BigEndian(entry[18..], entries[i].LastOffset);
            BinaryPrimitives.WriteInt64BigEndian(entry[26..], entries[i].LastStableOffset);
        }

        return bytes;
    }
}
