namespace KRaftSharp.Log.Storage;

/// <summary>A file system that treats unreadable bytes as the end of their file. One bad sector then counts as damage
/// in one log, which other replicas can repair, and not as a failed disk. ZFS and Btrfs report a wrong checksum with
/// the same error as a bad sector. A disk fails only if more than ten of its files have such errors within ten
/// minutes.</summary>
/// <param name="diskOf">Returns the name of the disk that holds a path.</param>
internal sealed class WornStorage(IStorage inner, TimeProvider time, Func<string, string> diskOf)
    : StorageWrapper(inner)
{
    public const int MaxBadFiles = 10;

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly List<(string Disk, string Path, long Timestamp)> _failures = [];

    public override IStorageFile Open(string path, StorageOpenMode mode) => new WornFile(base.Open(path, mode), this);

    public override byte[] ReadAllBytes(string path)
    {
        try
        {
            return base.ReadAllBytes(path);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Io)
        {
            using IStorageFile file = Open(path, StorageOpenMode.Read);
            byte[] bytes = new byte[file.Length];
            return file.Read(bytes, 0) == bytes.Length ? bytes : [];
        }
    }

    /// <summary>Notes a file with a bad block. Returns false if its disk has too many.</summary>
    internal bool Tolerates(string path)
    {
        string disk = diskOf(path);
        lock (_gate)
        {
            _failures.RemoveAll(one => one.Path == path || time.GetElapsedTime(one.Timestamp) > Memory);
            _failures.Add((disk, path, time.GetTimestamp()));
            return _failures.Count(one => one.Disk == disk) <= MaxBadFiles;
        }
    }
}
