using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>The file of a segment's offset index or time index: sorted entries of a fixed size, each with a key and a
/// value (<c>IndexEntry</c>). Normally only the last entries, the tail, are in memory, and at most one page of
/// them.</summary>
/// <remarks>
/// There is one writer, and readers take no lock. The file is open only during a write or a search, so an index needs
/// no descriptor. It is not memory-mapped: a mapped page that cannot be read raises SIGBUS, which ends a .NET process.
/// A file that someone removes or changes only slows reads down, until a scan or a start rebuilds it.
/// </remarks>
internal sealed class IndexFile(IStorage storage, string directory, long baseOffset, string suffix, int entrySize)
    : IDisposable
{
    private const int KeptEntries = 8;

    private volatile Tail _tail = Tail.None;

    /// <summary>The file as <c>Pin</c> has opened it, or null.</summary>
    private volatile IStorageFile? _pinned;

    // The number of leading entries that the file has. The tail holds all others.
    private int _stored;

    /// <summary>True if the file has exactly the entries of the index.</summary>
    private bool _isWritten;

    public string Path => SegmentFiles.Path(directory, baseOffset, suffix);

    public int Count => _tail.End;

    public IndexEntry? Last =>
        _tail is { Count: > 0 and int count } tail ? IndexEntry.At(tail.Bytes, count - 1, entrySize) : null;

    /// <summary>True while all entries stay in memory, because they are being built anew, and a file at
    /// <see cref="Path"/> still has the old ones.</summary>
    public bool IsDetached { get; private set; }

    /// <summary>True if the file was written after the last flush of it began.</summary>
    public bool IsDirty { get; set; }

    /// <summary>Reads the end of the file. Returns false if it is missing or unreadable.</summary>
    /// <param name="mayBeTorn">True to ignore a part of an entry at the end.</param>
    public bool TryLoad(bool mayBeTorn = false)
    {
        using IStorageFile? file = storage.TryOpen(Path, StorageOpenMode.Read);
        if (file?.Length is not (<= int.MaxValue and long length) || (length % entrySize != 0 && !mayBeTorn)
            || ReadTail(file, (int)(length / entrySize)) is not { } tail)
        {
            return false;
        }

        (_tail, _stored, _isWritten) = (tail, tail.End, length % entrySize == 0);
        return true;
    }

    /// <summary>Searches for a key or a value. The <see cref="OffsetIndex"/> maps offsets to positions in the segment,
    /// and the <see cref="TimeIndex"/> timestamps to offsets. Any thread that holds the segment.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public IndexSearch Find(long target, bool isByValue = false)
    {
        Tail tail = _tail;
        int count = tail.Count;
        IndexSearch search = new(target, isByValue, entrySize, tail.First + count);
        search.Narrow(tail.Bytes.AsSpan(0, count * entrySize), tail.First);
        if (!search.IsDone)
        {
            // The path may by now name the index of a segment that has replaced this one. Pin is always called before
            // that happens, so open the path first, and then prefer the pinned file if there is one.
            using IStorageFile? named = storage.TryOpen(Path, StorageOpenMode.Read);
            if ((_pinned ?? named) is { } file)
            {
                search.Finish(file);
            }
        }

        return search;
    }

    public byte[] ToBytes() => _tail.First == 0 ? HeldFrom(0).ToArray() : storage.ReadAllBytes(Path);

    public void Append(ReadOnlySpan<byte> entry)
    {
        if (_tail.Count * entrySize == _tail.Bytes.Length)
        {
            MakeRoom();
        }

        Tail tail = _tail;
        entry.CopyTo(tail.Bytes.AsSpan(tail.Count * entrySize));
        tail.Count++;
        _isWritten = false;
    }

    /// <summary>Drops the last entries. The file keeps them until the next write.</summary>
    public void TruncateTo(int count)
    {
        if (count >= Count)
        {
            return;
        }

        if (count > _tail.First)
        {
            Hold(_tail.First, count, capacity: count - _tail.First);
        }
        else
        {
            using IStorageFile? file = count == 0 ? null : storage.TryOpen(Path, StorageOpenMode.Read);
            _tail = (file is null ? null : ReadTail(file, count)) ?? Tail.None;
        }

        (_stored, _isWritten) = (Math.Min(_stored, Count), false);
    }

    /// <summary>Removes all entries, and keeps new ones in memory until <see cref="Write"/>.</summary>
    public void Detach(int capacity = 0) =>
        (_tail, _stored, _isWritten, IsDetached) = (new Tail(0, new byte[capacity * entrySize]), 0, false, true);

    /// <summary>Brings the file up to date, without a flush.</summary>
    public void Write()
    {
        if (_isWritten)
        {
            return;
        }

        if (_stored == 0)
        {
            storage.WriteAtomically(Path, HeldFrom(0), isDurable: false);
        }
        else
        {
            using IStorageFile file = storage.Open(Path, StorageOpenMode.OpenOrCreate);
            long position = (long)_stored * entrySize;
            if (file.Length > position)
            {
                file.Truncate(position);
            }

            file.Write(HeldFrom(_stored), position);
        }

        IsDirty = Count > 0;
        MarkWritten();
    }

    /// <summary>Marks the file as up to date, for a caller that writes it and renames it into place.</summary>
    public void MarkWritten() => (_stored, _isWritten, IsDetached) = (Count, true, false);

    /// <summary>Writes the file, and keeps only its last few entries in memory.</summary>
    public void Seal()
    {
        Write();
        if (_tail.Bytes.Length > KeptEntries * entrySize)
        {
            Hold(Math.Max(_tail.First, Count - KeptEntries), Count, KeptEntries);
        }
    }

    /// <summary>Replaces the file and the entries of a sealed index. A failed write changes nothing.</summary>
    public void Replace(byte[] entries)
    {
        storage.WriteAtomically(Path, entries, isDurable: false);
        _tail = new Tail(0, entries) { Count = entries.Length / entrySize };
        MarkWritten();
        Seal();
    }

    /// <summary>Opens the file before it is renamed or deleted, so that the remaining readers of the segment can still
    /// search it.</summary>
    public void Pin() => _pinned ??= _tail.First > 0 ? storage.TryOpen(Path, StorageOpenMode.Read) : null;

    public void Dispose() => _pinned?.Dispose();

    private void MakeRoom()
    {
        int pageEntries = IndexSearch.PageBytes / entrySize;
        int held = _tail.Count;
        if (held >= pageEntries && !IsDetached && TryWrite())
        {
            Hold(Count - KeptEntries, Count, pageEntries);
        }
        else
        {
            int capacity = held < pageEntries ? Math.Clamp(2 * held, KeptEntries, pageEntries) : 2 * held;
            Hold(_tail.First, Count, capacity);
        }
    }

    private bool TryWrite()
    {
        try
        {
            Write();
            return true;
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            return false; // a removed folder is no failure of the disk, and the log creates it again
        }
    }

    private void Hold(int first, int end, int capacity)
    {
        byte[] bytes = new byte[capacity * entrySize];
        HeldFrom(first)[..((end - first) * entrySize)].CopyTo(bytes);
        _tail = new Tail(first, bytes) { Count = end - first };
    }

    private ReadOnlySpan<byte> HeldFrom(int slot) =>
        _tail.Bytes.AsSpan((slot - _tail.First) * entrySize, (Count - slot) * entrySize);

    private Tail? ReadTail(IStorageFile file, int end)
    {
        int count = Math.Min(end, KeptEntries);
        Tail tail = new(end - count, new byte[count * entrySize]) { Count = count };
        return file.Read(tail.Bytes, (long)tail.First * entrySize) == tail.Bytes.Length ? tail : null;
    }

    /// <summary>The last entries, in memory. An entry below <c>Count</c> never changes, so readers need no lock.
    /// </summary>
    /// <param name="First">The slot of the first one.</param>
    private sealed record Tail(int First, byte[] Bytes)
    {
        public static readonly Tail None = new(0, []);

        public int Count { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public int End => First + Count;
    }
}
