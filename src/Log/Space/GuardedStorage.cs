using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Space;

/// <summary>A file system that reports its writes to the <see cref="DirectorySpace"/> of their directory, and repeats
/// a call that found no space after freeing ballast. So no writer needs its own handling of a full disk. Its
/// deletions go through the directory's <see cref="DeletionPacer"/>.</summary>
public sealed class GuardedStorage(IStorage inner, IEnumerable<DirectorySpace> spaces) : StorageWrapper(inner)
{
    // The longest first, because one directory can lie in another.
    private readonly DirectorySpace[] _spaces = [.. spaces.OrderByDescending(static one => one.Path.Length)];

    /// <summary>Returns the space of the directory that holds a path, or null.</summary>
    public DirectorySpace? Find(string path) => Array.Find(
        _spaces, one => path.StartsWith(one.Path, StringComparison.Ordinal)
            && (path.Length == one.Path.Length || path[one.Path.Length] == '/'));

    public override IStorageFile Open(string path, StorageOpenMode mode) =>
        mode != StorageOpenMode.Read && Find(path) is { } space
            ? new GuardedFile(Retry(path, () => base.Open(path, mode)), space)
            : base.Open(path, mode);

    public override void CreateDirectory(string path) =>
        Retry(Find(path), path, 0, (path, _) => base.CreateDirectory(path));

    public override void Rename(string from, string to) => Unlink(to, () => Retry(Find(to), from, to, base.Rename));

    public override void Delete(string path) => Unlink(path, () => base.Delete(path));

    public override void DeleteAtLeisure(IReadOnlyList<string> paths, Action delete)
    {
        if (paths is [var first, ..] && Find(first)?.Deletions is { } pacer
            && paths.SelectMany(pacer.LargeFilesAt).ToList() is [_, ..] large)
        {
            large.ForEach(path => pacer.InTurn(() => TryDelete(path)));
            pacer.InTurn(delete);
        }
        else
        {
            delete();
        }
    }

    public override bool TryRename(string from, string to) => Retry(to, () => base.TryRename(from, to));

    public override void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true)
    {
        DirectorySpace? space = Find(path);
        Retry(space, bytes, path, (bytes, path) => base.WriteAtomically(path, bytes, isDurable));
        space?.Wrote(bytes.Length);
    }

    public override IDisposable LockDirectory(string directory) =>
        Retry(directory, () => base.LockDirectory(directory));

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

    private void Unlink(string path, Action unlink)
    {
        if (Find(path)?.Deletions is { } pacer)
        {
            pacer.Unlink(path, unlink);
        }
        else
        {
            unlink();
        }
    }

    private void TryDelete(string path)
    {
        try
        {
            Delete(path);
        }
        catch (StorageException)
        {
            // The caller's own deletion follows, and reports it.
        }
    }

    private T Retry<T>(string path, Func<T> create)
    {
        T result = default!;
        Retry(Find(path), create, path, (call, _) => result = call());
        return result;
    }
}
