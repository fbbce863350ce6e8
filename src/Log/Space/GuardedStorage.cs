using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Space;

/// <summary>A file system that reports its writes to the <see cref="DirectorySpace"/> of their directory, and repeats
/// a call that found no space after freeing ballast. So no writer needs its own handling of a full disk.</summary>
public sealed class GuardedStorage(IStorage inner, IEnumerable<DirectorySpace> spaces) : IStorage
{
    // The longest first, because one directory can lie in another.
    private readonly DirectorySpace[] _spaces = [.. spaces.OrderByDescending(static one => one.Path.Length)];

    public bool IsRealDisk => inner.IsRealDisk;

    /// <summary>Returns the space of the directory that holds a path, or null.</summary>
    public DirectorySpace? Find(string path) => Array.Find(
        _spaces, one => path.StartsWith(one.Path, StringComparison.Ordinal)
            && (path.Length == one.Path.Length || path[one.Path.Length] == '/'));

    public IStorageFile Open(string path, StorageOpenMode mode) =>
        mode != StorageOpenMode.Read && Find(path) is { } space
            ? GuardedFile.Of(Retry(path, () => inner.Open(path, mode)), space)
            : inner.Open(path, mode);

    public void CreateDirectory(string path) =>
        Retry(Find(path), path, inner, static (path, storage) => storage.CreateDirectory(path));

    public void Rename(string from, string to) => Retry(Find(to), from, to, inner.Rename);

    public bool TryRename(string from, string to) => Retry(to, () => inner.TryRename(from, to));

    public void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true)
    {
        DirectorySpace? space = Find(path);
        Retry(space, bytes, path, (bytes, path) => inner.WriteAtomically(path, bytes, isDurable));
        space?.Wrote(bytes.Length);
    }

    public IDisposable LockDirectory(string directory) => Retry(directory, () => inner.LockDirectory(directory));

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

    public void Delete(string path) => inner.Delete(path);

    public void DeleteDirectory(string path) => inner.DeleteDirectory(path);

    public void SyncDirectory(string directory) => inner.SyncDirectory(directory);

    public (long TotalBytes, long UsableBytes) SpaceOf(string directory) => inner.SpaceOf(directory);

    public byte[] ReadAllBytes(string path) => inner.ReadAllBytes(path);

    public Task RunFlushesAsync(Action flushes) => inner.RunFlushesAsync(flushes);

    internal static void Retry<TData, TTarget>(
        DirectorySpace? space, TData data, TTarget target, Action<TData, TTarget> write)
        where TData : allows ref struct
    {
        while (true)
        {
            int releases = space?.Releases ?? 0;
            try
            {
                write(data, target);
                return;
            }
            catch (StorageException error) when (error.Kind == StorageErrorKind.NoSpace)
            {
                if (space?.TryMakeRoom(releases) != true)
                {
                    throw;
                }
            }
        }
    }

    private T Retry<T>(string path, Func<T> create)
    {
        T result = default!;
        Retry(Find(path), create, path, (call, _) => result = call());
        return result;
    }
}
