using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Producers;

/// <summary>The producer snapshot files of a log.</summary>
internal sealed class ProducerSnapshots
{
    private readonly IStorage _storage;
    private readonly string _directory;
    private readonly SortedSet<long> _offsets = [];

    public ProducerSnapshots(IStorage storage, string directory, IEnumerable<string> fileNames)
    {
        _storage = storage;
        _directory = directory;
        foreach (string name in fileNames)
        {
            if (SegmentFiles.TryParse(name, SegmentFiles.ProducerSnapshot, out long offset))
            {
                _offsets.Add(offset);
            }
        }
    }

    public IReadOnlyCollection<long> Offsets => _offsets;

    public long? Latest => _offsets.Count == 0 ? null : _offsets.Max;

    /// <summary>Loads the latest valid snapshot and deletes the corrupt ones that it finds.</summary>
    /// <param name="highWatermark">Snapshots above it are skipped if they have transactional producers. Transactions
    /// that ended above the high watermark are still unstable, and snapshots omit them.</param>
    public void LoadLatest(ProducerTable table, long logStartOffset, long nowMs, long highWatermark)
    {
        foreach (long offset in _offsets.Reverse().TakeWhile(offset => offset >= logStartOffset).ToList())
        {
            if (ProducerSnapshotFile.TryParse(Read(offset)) is not { } entries)
            {
                Delete(offset);
            }
            else if (offset <= highWatermark || entries.All(static entry => entry.CoordinatorEpoch < 0))
            {
                table.Load(entries, offset, nowMs);
                return;
            }
        }

        table.Reset(logStartOffset);
    }

    /// <summary>Writes a snapshot at the table's end offset, unless one exists.</summary>
    public void Take(ProducerTable table)
    {
        long offset = table.EndOffset;
        if (Latest is not { } latest || latest < offset)
        {
            _storage.WriteAtomically(PathOf(offset), ProducerSnapshotFile.Format(table.Entries), isDurable: false);
            _offsets.Add(offset);
        }
    }

    /// <summary>Returns the file at an offset, or null if it is missing or corrupt.</summary>
    public byte[]? TryRead(long offset) =>
        _offsets.Contains(offset) && Read(offset) is var bytes
        && ProducerSnapshotFile.TryParse(bytes) is not null
            ? bytes
            : null;

    /// <summary>Writes a file durably.</summary>
    public void Write(long offset, byte[] bytes)
    {
        _storage.WriteAtomically(PathOf(offset), bytes);
        _offsets.Add(offset);
    }

    /// <summary>Flushes the file at an offset, if there is one. Any thread.</summary>
    public void Flush(long offset)
    {
        try
        {
            using IStorageFile file = _storage.Open(PathOf(offset), StorageOpenMode.Existing);
            file.Flush();
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            // The owner can delete it at any time.
        }
    }

    /// <summary>Deletes all snapshots except the latest and those at segment base offsets.</summary>
    public void RemoveStrays(IReadOnlySet<long> segmentOffsets)
    {
        long? latest = Latest;
        foreach (long offset in _offsets.ToList())
        {
            if (!segmentOffsets.Contains(offset) && offset != latest)
            {
                Delete(offset);
            }
        }
    }

    public void DeleteAt(long offset) => DeleteWhere(at => at == offset);

    public void DeleteBeyond(long offset) => DeleteWhere(at => at > offset);

    public void DeleteBefore(long offset) => DeleteWhere(at => at < offset);

    public void DeleteAll() => DeleteWhere(static _ => true);

    private void DeleteWhere(Predicate<long> isUnwanted)
    {
        foreach (long offset in new List<long>(_offsets).FindAll(isUnwanted))
        {
            Delete(offset);
        }
    }

    private void Delete(long offset)
    {
        _storage.Delete(PathOf(offset));
        _offsets.Remove(offset);
    }

    // A removed file is no failure of the disk: the batches can rebuild it.
    private byte[] Read(long offset) =>
        _storage.FileExists(PathOf(offset)) ? _storage.ReadAllBytes(PathOf(offset)) : [];

    private string PathOf(long offset) => SegmentFiles.Path(_directory, offset, SegmentFiles.ProducerSnapshot);
}
