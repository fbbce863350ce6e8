namespace KRaftSharp.Log.Storage;

/// <summary>A file system that passes each call to another one.</summary>
public abstract class StorageWrapper(IStorage inner) : IStorage
{
    public bool IsRealDisk => inner.IsRealDisk;

    public int MinSharedFlushFiles => inner.MinSharedFlushFiles;

    public virtual IStorageFile Open(string path, StorageOpenMode mode) => inner.Open(path, mode);

    public virtual void CreateDirectory(string path) => inner.CreateDirectory(path);

    public virtual void Rename(string from, string to) => inner.Rename(from, to);

    public virtual bool TryRename(string from, string to) => inner.TryRename(from, to);

    public virtual void Delete(string path) => inner.Delete(path);

    public virtual void DeleteAtLeisure(IReadOnlyList<string> paths, Action delete) =>
        inner.DeleteAtLeisure(paths, delete);

    public virtual byte[] ReadAllBytes(string path) => inner.ReadAllBytes(path);

    public virtual void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true) =>
        inner.WriteAtomically(path, bytes, isDurable);

    public virtual IDisposable LockDirectory(string directory) => inner.LockDirectory(directory);

    public virtual bool IsDeviceName(string name) => inner.IsDeviceName(name);

    public bool TryAllocate(string path, long bytes) => inner.TryAllocate(path, bytes);

    public bool FileExists(string path) => inner.FileExists(path);

    public bool DirectoryExists(string path) => inner.DirectoryExists(path);

    public string? LinkTarget(string path) => inner.LinkTarget(path);

    public void CreatePrivateDirectory(string path) => inner.CreatePrivateDirectory(path);

    public IStorageFile CreatePrivate(string path) => inner.CreatePrivate(path);

    public (long Size, DateTimeOffset WrittenAt) InfoOf(string path) => inner.InfoOf(path);

    public IReadOnlyList<string> ListFiles(string directory) => inner.ListFiles(directory);

    public IReadOnlyList<string> ListDirectories(string directory) => inner.ListDirectories(directory);

    public bool TryDeleteEmpty(string directory) => inner.TryDeleteEmpty(directory);

    public void DeleteDirectory(string path) => inner.DeleteDirectory(path);

    public void SyncDirectory(string directory) => inner.SyncDirectory(directory);

    public (long TotalBytes, long UsableBytes) SpaceOf(string directory) => inner.SpaceOf(directory);

    public (long Total, long Usable)? InodesOf(string directory) => inner.InodesOf(directory);

    public Task RunFlushesAsync(Action flushes) => inner.RunFlushesAsync(flushes);

    public ValueTask<bool> TryFlushTogetherAsync(IReadOnlyList<IStorageFile> files) =>
        inner.TryFlushTogetherAsync(files);
}
