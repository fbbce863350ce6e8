using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>The snapshot files beside the metadata log: <c>{end offset}-{epoch}.checkpoint</c> (KIP-630).</summary>
/// <remarks>Changed on the driver's strand; <see cref="Ids"/> and the files are for any thread.</remarks>
internal sealed class SnapshotStore
{
    private const string Suffix = ".checkpoint";
    private const string PartSuffix = ".checkpoint.part";
    private const string DownloadSuffix = ".checkpoint.download.part";
    private const int OffsetDigits = 20;
    private const int EpochDigits = 10;

    private readonly IStorage _storage;
    private readonly string _directory;
    private volatile LogPoint[] _ids;
    private volatile LogPoint[] _damaged = [];

    /// <summary>Loads the list of snapshots and deletes unfinished files.</summary>
    public SnapshotStore(IStorage storage, string directory)
    {
        _storage = storage;
        _directory = directory;
        List<LogPoint> ids = [];
        foreach (string name in storage.ListFiles(directory))
        {
            if (name.EndsWith(".part", StringComparison.Ordinal)
                || name.EndsWith(Suffix + ".deleted", StringComparison.Ordinal))
            {
                storage.Delete(directory + "/" + name);
            }
            else if (TryParse(name, out LogPoint id))
            {
                ids.Add(id);
            }
        }

        ids.Sort(static (left, right) => left.EndOffset.CompareTo(right.EndOffset));
        _ids = [.. ids];
    }

    /// <summary>The snapshot ids by ascending offset.</summary>
    public IReadOnlyList<LogPoint> Ids => _ids;

    public LogPoint? Latest => _ids is [.., var latest] ? latest : null;

    public LogPoint? Earliest => _ids is [var earliest, ..] ? earliest : null;

    /// <summary>The newest snapshot if it was found to be corrupt, or null. Adding a snapshot clears it.</summary>
    public LogPoint? Damaged
    {
        get => _damaged is [var id] ? id : null;
        set => _damaged = value is { } id ? [id] : [];
    }

    /// <summary>Tests if a new snapshot would be the newest, or would replace a damaged one.</summary>
    public bool IsWanted(LogPoint id) => Latest is not { } latest || latest.EndOffset < id.EndOffset || Damaged == id;

    public string PathOf(LogPoint id) => PathOf(id, Suffix);

    public bool Exists(LogPoint id) => _storage.FileExists(PathOf(id));

    /// <summary>Reads a whole snapshot and compares its checksums.</summary>
    public bool IsIntact(LogPoint id)
    {
        using IStorageFile? file = Exists(id) ? Open(id) : null;
        return file is not null && SnapshotFileReader.IsComplete(file);
    }

    /// <summary>Creates the temporary file for a local snapshot.</summary>
    public IStorageFile CreatePart(LogPoint id) =>
        _storage.Open(PathOf(id, PartSuffix), StorageOpenMode.CreateOrTruncate);

    /// <summary>Creates the temporary file for a snapshot from the leader.</summary>
    public IStorageFile CreateDownload(LogPoint id) =>
        _storage.Open(PathOf(id, DownloadSuffix), StorageOpenMode.CreateOrTruncate);

    public IStorageFile Open(LogPoint id) => _storage.Open(PathOf(id, Suffix), StorageOpenMode.Read);

    /// <summary>Durably renames a flushed and closed file to its final name.</summary>
    public void Publish(string path, LogPoint id)
    {
        _storage.Rename(path, PathOf(id, Suffix));
        _storage.SyncDirectory(_directory);
    }

    /// <summary>Adds a published snapshot to the list.</summary>
    public void Add(LogPoint id)
    {
        Damaged = null;
        if (!_ids.Contains(id))
        {
            _ids = [.. _ids.Append(id).OrderBy(other => other.EndOffset)];
        }
    }

    public void Discard(string path) => _storage.Delete(path);

    /// <summary>Deletes the snapshots that end before an offset, except the latest.</summary>
    public void DeleteBefore(long endOffset) => Delete(id => id.EndOffset < endOffset && id != Latest);

    public void Delete(Func<LogPoint, bool> isGone)
    {
        LogPoint[] gone = [.. _ids.Where(isGone)];
        _ids = [.. _ids.Except(gone)];
        foreach (LogPoint id in gone)
        {
            _storage.Delete(PathOf(id, Suffix));
        }
    }

    public long SizeOf(LogPoint id) => Exists(id) ? _storage.InfoOf(PathOf(id)).Size : 0;

    public static bool TryParse(string name, out LogPoint id)
    {
        id = default;
        if (name.Length != OffsetDigits + 1 + EpochDigits + Suffix.Length || name[OffsetDigits] != '-'
            || !name.EndsWith(Suffix, StringComparison.Ordinal)
            || !long.TryParse(name.AsSpan(0, OffsetDigits), NumberStyles.None, CultureInfo.InvariantCulture,
                out long offset)
            || !int.TryParse(name.AsSpan(OffsetDigits + 1, EpochDigits), NumberStyles.None,
                CultureInfo.InvariantCulture, out int epoch))
        {
            return false;
        }

        id = new LogPoint(epoch, offset);
        return true;
    }

    private string PathOf(LogPoint id, string suffix) =>
        string.Create(CultureInfo.InvariantCulture, $"{_directory}/{id.EndOffset:D20}-{id.Epoch:D10}{suffix}");
}
