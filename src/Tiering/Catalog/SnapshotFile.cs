using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>The file with a node's <see cref="CatalogSnapshot"/>. Thread-safe.</summary>
/// <remarks>The file only saves time, so it is not flushed, and no failure of it stops the node.</remarks>
internal sealed class SnapshotFile(CatalogServices services, CatalogState state)
{
    public const string Name = "remote-segments.snapshot";

    private const int MinRecordsBetween = 1000;

    private static readonly ConditionKind Unsaved = new(
        "remote-snapshot-failing", "A broker cannot save its list of remote segments",
        "Check that disk. Until then, a start takes longer.")
    {
        PatienceMs = 0,
        LapseMs = 3_600_000, // Only new segments cause another attempt.
        ExplainedBy = [HealthCodes.DiskFull, HealthCodes.MetadataDiskFull],
    };

    private readonly Lock _lock = new();
    private readonly string _path = $"{services.Directory}/{Name}";
    private long _savedAtRecord;
    private bool _isClosed;

    /// <summary>Returns the snapshot if it is intact and of this topic, otherwise null.</summary>
    public CatalogSnapshot? Read(Uuid topicId)
    {
        lock (_lock)
        {
            try
            {
                if (_isClosed || !services.Storage.FileExists(_path))
                {
                    return null;
                }

                // The number of bytes that Read returns is ignored, because a short read fails the checksum.
                using IStorageFile file = services.Storage.Open(_path, StorageOpenMode.Read);
                var snapshot = CatalogSnapshot.Decode(file.Length, (piece, at) => file.Read(piece.Span, at));
                if (snapshot?.TopicId == topicId && snapshot.Positions.Count == state.PartitionCount)
                {
                    return snapshot;
                }

                CatalogLogMessages.SnapshotIgnored(
                    services.Logger, _path, snapshot is null ? "it is corrupt" : "it was made from another topic");
            }
            catch (StorageException error)
            {
                CatalogLogMessages.SnapshotIgnored(services.Logger, _path, error.Message);
            }

            return null;
        }
    }

    /// <summary>Saves when the records since the last save number a tenth of the segments, and at least 1,000. The cost
    /// for each record then stays the same however large the catalog is.</summary>
    public void SaveIfDue()
    {
        if (IsDue() && _lock.TryEnter())
        {
            try
            {
                Save();
            }
            finally
            {
                _lock.Exit();
            }
        }

        bool IsDue() => state.RecordCount - Interlocked.Read(ref _savedAtRecord)
            >= Math.Max(MinRecordsBetween, state.SegmentCount / 10);
    }

    /// <summary>Saves for the last time. No disk access follows.</summary>
    public void Close()
    {
        lock (_lock)
        {
            Save();
            _isClosed = true;
        }
    }

    private void Save()
    {
        long records = state.RecordCount;
        if (_isClosed || Interlocked.Exchange(ref _savedAtRecord, records) == records)
        {
            return;
        }

        try
        {
            string temporary = _path + ".tmp";
            using (IStorageFile file = services.Storage.Open(temporary, StorageOpenMode.CreateOrTruncate))
            {
                long position = 0;
                state.Capture().Encode(piece =>
                {
                    file.Write(piece.Span, position);
                    position += piece.Length;
                });
            }

            services.Storage.Rename(temporary, _path);
            services.Conditions.Clear(Unsaved, _path);
        }
        catch (StorageException error)
        {
            services.Conditions.Raise(Unsaved, _path, new($"Cannot write {_path}: {error.Message}"));
        }
    }
}
