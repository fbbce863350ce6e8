using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>A file of sorted, fixed-size entries.</summary>
/// <remarks>
/// An active segment's indexes stay in memory until it is sealed or closed. A crash loses them, but recovery scans that
/// segment anyway and rebuilds them. Large sealed indexes are read on demand. There is one writer. Readers take no lock
/// but hold the segment, which keeps the file open. The file is only replaced as a whole, so an open file never
/// changes.
/// </remarks>
internal sealed class IndexFile(IStorage storage, string directory, long baseOffset, string suffix, int entrySize)
    : IDisposable
{
    private const int FirstCapacity = 32;
    private const int MaxResidentBytes = 4096;
    private const int TailBytes = 1536; // whole entries of either index

    private List<SealedIndex>? _retired;
    private byte[]? _memory;
    private SealedIndex? _sealed;
    private int _count;
    private bool _isWritten;

    /// <summary>Computed on demand, because most indexes are never written.</summary>
    public string Path => SegmentFiles.Path(directory, baseOffset, suffix);

    public int Count => Volatile.Read(ref _count);

    /// <summary>The last entries, as far as they are in memory; empty only if the index is.</summary>
    public ReadOnlySpan<byte> Tail =>
        Volatile.Read(ref _memory) is null && Volatile.Read(ref _sealed) is { } index ? index.Tail : Entries(Count);

    public ReadOnlySpan<byte> LastEntry => Tail is { IsEmpty: false } tail ? tail[^entrySize..] : [];

    /// <summary>Reads the file; false when there is none or its length is no multiple of an entry's.</summary>
    public bool TryLoad(bool isSealed)
    {
        string path = Path;
        if (!storage.FileExists(path))
        {
            return false;
        }

        using IStorageFile file = storage.Open(path, StorageOpenMode.Existing);
        long length = file.Length;
        if (length % entrySize != 0 || length > int.MaxValue)
        {
            return false;
        }

        int count = (int)(length / entrySize);
        if (isSealed && length > MaxResidentBytes)
        {
            if (SealedIndex.TryRead(file, (int)length - TailBytes, TailBytes) is not { } tail)
            {
                return false;
            }

            _sealed = new SealedIndex(storage.Open(path, StorageOpenMode.Read), (int)length, tail, null);
        }
        else if (count > 0)
        {
            if (SealedIndex.TryRead(file, 0, (int)length) is not { } entries)
            {
                return false;
            }

            _memory = entries;
        }

        _isWritten = true;
        Volatile.Write(ref _count, count);
        return true;
    }

    /// <summary>Returns the first entries, or fewer if the file was shortened. <paramref name="count"/> must be a
    /// value read from <see cref="Count"/>.</summary>
    public ReadOnlySpan<byte> Entries(int count)
    {
        int length = count * entrySize;
        if (length == 0)
        {
            return [];
        }

        byte[]? memory = Volatile.Read(ref _memory);
        if (memory is not null && memory.Length >= length)
        {
            return memory.AsSpan(0, length);
        }

        byte[] stored = Volatile.Read(ref _sealed) is { } index && index.Length >= length ? index.ReadEntries() : [];
        return stored.AsSpan(0, Math.Min(length, stored.Length / entrySize * entrySize));
    }

    public byte[] ToBytes() => Entries(Count).ToArray();

    public void Append(ReadOnlySpan<byte> entry)
    {
        byte[] memory = MakeWritable((_count + 1) * entrySize);
        entry.CopyTo(memory.AsSpan(_count * entrySize));
        _isWritten = false;
        Volatile.Write(ref _count, _count + 1);
    }

    public void TruncateTo(int count)
    {
        if (count < _count)
        {
            MakeWritable(_count * entrySize);
            _isWritten = false;
            Volatile.Write(ref _count, count);
        }
    }

    /// <summary>Writes the file if it is out of date.</summary>
    public void Persist()
    {
        if (!_isWritten)
        {
            storage.WriteAtomically(Path, Entries(_count), isDurable: false);
            _isWritten = true;
        }
    }

    /// <summary>Marks the file as up to date, for a caller that writes it and renames it into place.</summary>
    public void MarkWritten() => _isWritten = true;

    /// <summary>Writes the file, and releases the memory of a large index.</summary>
    public void Seal()
    {
        Persist();
        if (_memory is not null && _count * entrySize > MaxResidentBytes)
        {
            // The file of an idle segment was written long ago, and may have been removed since.
            _isWritten = storage.FileExists(Path);
            Persist();
            if (_sealed is { } old)
            {
                (_retired ??= []).Add(old);
            }

            Volatile.Write(ref _sealed, new SealedIndex(
                storage.Open(Path, StorageOpenMode.Read), _count * entrySize, Tail[^TailBytes..].ToArray(), _memory));
            Volatile.Write(ref _memory, null);
        }
    }

    /// <summary>Replaces the file and the entries of a sealed index. A failed write changes nothing.</summary>
    public void Replace(byte[] entries)
    {
        storage.WriteAtomically(Path, entries, isDurable: false);
        Volatile.Write(ref _memory, entries);
        Volatile.Write(ref _count, entries.Length / entrySize);
        _isWritten = true;
        Seal();
    }

    public void Dispose()
    {
        _sealed?.Dispose();
        _retired?.ForEach(static index => index.Dispose());
    }

    // The sealed file stays open until disposal, because readers may still use it.
    private byte[] MakeWritable(int bytes)
    {
        byte[]? memory = _memory;
        if (memory is null || memory.Length < bytes)
        {
            byte[] larger = new byte[Math.Max(Math.Max(bytes, FirstCapacity * entrySize), 2 * (memory?.Length ?? 0))];
            Entries(_count).CopyTo(larger);
            Volatile.Write(ref _memory, larger);
            memory = larger;
        }

        return memory;
    }
}
