namespace KRaftSharp.Log.Storage;

/// <summary>A node's file system. Paths use forward slashes, and are absolute or relative to the working
/// directory.</summary>
/// <remarks>Thread-safe. Every failure is a <see cref="StorageException"/>. An open file stays readable and writable
/// after it is renamed or deleted.</remarks>
public interface IStorage
{
    /// <summary>True if the paths are those of the operating system.</summary>
    bool IsRealDisk => false;

    /// <summary>The number of files from which <see cref="TryFlushTogetherAsync"/> is worth a call.</summary>
    int MinSharedFlushFiles => int.MaxValue;

    IStorageFile Open(string path, StorageOpenMode mode);

    bool FileExists(string path);

    bool DirectoryExists(string path);

    /// <summary>Returns the target of a symbolic link, which need not exist; null for any other path.</summary>
    string? LinkTarget(string path) => null;

    /// <summary>True if a name means a device in every directory, so that no file can have it.</summary>
    bool IsDeviceName(string name) => false;

    /// <summary>Creates a directory and its parents if they do not exist.</summary>
    void CreateDirectory(string path);

    /// <summary>Creates a directory for its owner only, if it does not exist. The parent must exist.</summary>
    void CreatePrivateDirectory(string path) => CreateDirectory(path);

    /// <summary>Creates and opens a new file for its owner only.</summary>
    IStorageFile CreatePrivate(string path) => Open(path, StorageOpenMode.CreateOrTruncate);

    /// <summary>Returns the size of a file and the time of its last write. Only a real disk knows that time.</summary>
    (long Size, DateTimeOffset WrittenAt) InfoOf(string path)
    {
        using IStorageFile file = Open(path, StorageOpenMode.Read);
        return (file.Length, DateTimeOffset.UnixEpoch);
    }

    /// <summary>Names (without path) of the files in a directory, in ordinal order.</summary>
    IReadOnlyList<string> ListFiles(string directory);

    /// <summary>Names (without path) of the directories in a directory, in ordinal order.</summary>
    IReadOnlyList<string> ListDirectories(string directory);

    /// <summary>Atomically renames a file or directory. A file replaces an existing target.</summary>
    void Rename(string from, string to);

    /// <summary>Renames a file unless the target exists, in one step also for other processes.</summary>
    bool TryRename(string from, string to)
    {
        bool isFree = !FileExists(to);
        if (isFree)
        {
            Rename(from, to);
        }

        return isFree;
    }

    /// <summary>Deletes a directory if it is empty. Returns false if it stays.</summary>
    bool TryDeleteEmpty(string directory) => false;

    /// <summary>Deletes a file; does nothing when there is none.</summary>
    void Delete(string path);

    /// <summary>Deletes a directory recursively if it exists.</summary>
    void DeleteDirectory(string path);

    /// <summary>Runs a deletion of files or directories that nothing waits for. An implementation may first delete the
    /// large files at its own pace, and then call <paramref name="delete"/> on any thread. At a shutdown, it may never
    /// call it.</summary>
    void DeleteAtLeisure(IReadOnlyList<string> paths, Action delete) => delete();

    /// <summary>Makes creations, renames and deletions in the directory durable.</summary>
    void SyncDirectory(string directory);

    /// <summary>Returns the total and usable space of a directory's file system.</summary>
    (long TotalBytes, long UsableBytes) SpaceOf(string directory);

    /// <summary>Returns the same for its inodes, or null if their number is unknown or has no limit.</summary>
    (long Total, long Usable)? InodesOf(string directory) => null;

    /// <summary>Creates a file that occupies space. Returns false, and leaves no file, if that is not possible.
    /// </summary>
    bool TryAllocate(string path, long bytes) => false;

    byte[] ReadAllBytes(string path);

    /// <summary>Writes a temporary file and renames it, so that readers see either the old or the new
    /// content.</summary>
    /// <param name="isDurable">True to flush the file before the rename and the directory after it. If false, the write
    /// survives a process crash but not a power loss.</param>
    void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true);

    /// <summary>Runs blocking calls, such as flushes. A real disk runs them on another thread, and a storage that
    /// cannot block runs them at once.</summary>
    Task RunFlushesAsync(Action flushes)
    {
        flushes();
        return Task.CompletedTask;
    }

    /// <summary>Makes the earlier writes to all these files durable, without blocking. Completes on any thread.
    /// </summary>
    /// <returns>False if that is not certain. Each file's own flush then tells whether it has an error.</returns>
    ValueTask<bool> TryFlushTogetherAsync(IReadOnlyList<IStorageFile> files) => new(false);

    /// <summary>Locks a directory through its <c>.lock</c> file until the result is disposed.</summary>
    IDisposable LockDirectory(string directory);
}
