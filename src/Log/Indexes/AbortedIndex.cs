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
/// One writer; any thread reads what is published. The file is written as a whole, when the log is flushed and before
/// the recovery point moves past the segment; after a crash it is rebuilt from the batches.
/// </remarks>
internal sealed class AbortedIndex
{
    public const int EntrySize = 34;

    private volatile AbortedTransaction[] _entries = [];
    private bool _isWritten = true;

    public int Count => _entries.Length;

    /// <summary>True if the file is out of date.</summary>
    public bool IsChanged => !_isWritten;

    /// <summary>Any thread.</summary>
    public IReadOnlyList<AbortedTransaction> Entries => _entries;

    /// <summary>The CRC-32C of the entries. Any thread.</summary>
    public uint Checksum => Crc32C.Compute(ToBytes());

    /// <summary>Writes a file, or deletes it if the index is empty.</summary>
    public static void Write(IStorage storage, string path, byte[] bytes)
    {
        if (bytes.Length > 0)
        {
            storage.WriteAtomically(path, bytes);
        }
        else if (storage.FileExists(path))
        {
            storage.Delete(path);
        }
    }

    /// <summary>Reads the file if it exists. Returns false if it is malformed or does not match the segment.</summary>
    public bool TryLoad(IStorage storage, string path, long baseOffset, long limitOffset)
    {
        _entries = [];
        _isWritten = true;
        if (!storage.FileExists(path))
        {
            return true;
        }

        AbortedTransaction[]? entries = TryParse(storage.ReadAllBytes(path), baseOffset, limitOffset);
        _entries = entries ?? [];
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
    public static int FirstFrom(IReadOnlyList<AbortedTransaction> entries, long offset)
    {
        int low = 0;
        for (int high = entries.Count; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = entries[middle].LastOffset < offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Appends a transaction if its marker is after the last entry.</summary>
    public void AppendIfNew(in AbortedTransaction transaction)
    {
        AbortedTransaction[] entries = _entries;
        if (entries.Length == 0 || entries[^1].LastOffset < transaction.LastOffset)
        {
            _entries = [.. entries, transaction];
            _isWritten = false;
        }
    }

    /// <summary>Drops the entries whose markers lie at or beyond an offset.</summary>
    public void TruncateTo(long offset)
    {
        AbortedTransaction[] entries = _entries;
        if (entries.Length > 0 && entries[^1].LastOffset >= offset)
        {
            _entries = [.. entries.TakeWhile(entry => entry.LastOffset < offset)];
            _isWritten = false;
        }
    }

    /// <summary>Removes all entries. The next write also clears the file.</summary>
    public void Clear()
    {
        _entries = [];
        _isWritten = false;
    }

    /// <summary>Returns the new file contents, or null if the file is up to date.</summary>
    public byte[]? TakeChanges()
    {
        if (_isWritten)
        {
            return null;
        }

        _isWritten = true;
        return ToBytes();
    }

    public byte[] ToBytes()
    {
        AbortedTransaction[] entries = _entries;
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
