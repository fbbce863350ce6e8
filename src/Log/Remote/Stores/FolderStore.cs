using System.Runtime.CompilerServices;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>A store in a folder, which several nodes can share. An object is a file for its owner only.</summary>
/// <param name="root">The folder, with forward slashes.</param>
public sealed class FolderStore(IStorage storage, string root, Prng random) : IObjectStore
{
    private readonly FolderFiles _files = new(storage, root, random);
    private volatile bool _hasSeenRoot;
    private volatile string? _anchor;

    public string Name { get; init; } = root;

    /// <summary>True to create the folder at the first write. A folder that vanishes later is never created again: it
    /// may be on a volume that is not mounted.</summary>
    public bool CreatesRoot { get; init; }

    /// <summary>Returns the reason why the folder is not on its volume, or null. It may block.</summary>
    public Func<string?> CheckVolume { get; init; } = static () => null;

    /// <summary>Tests for the key of an object that is never deleted. If the store has seen such an object and the
    /// folder is empty later, its volume is not mounted, and all calls fail.</summary>
    public Predicate<string> IsAnchor { get; init; } = static _ => false;

    /// <summary>Runs blocking work apart from the caller. The token can end the wait for a thread.</summary>
    public Func<Action, CancellationToken, Task> Run { get; init; } = (work, _) => storage.RunFlushesAsync(work);

    public Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation) =>
        WriteAsync(key, content, replaces: true, cancellation);

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        WriteAsync(key, new BytesContent(bytes), replaces: false, cancellation);

    public Task<ObjectRead> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellation)
    {
        return CallAsync("read", key, () => TryRead() ?? TryRead() ?? throw Missing(), cancellation);

        // Tried twice, because a folder that is away for a moment must not look like a missing object.
        ObjectRead? TryRead() => _files.Read(PathOf("read", key), position, buffer);

        ObjectStoreException Missing() =>
            StoreErrors.Of(_files.HasRoot ? ObjectStoreError.Missing : ObjectStoreError.NoStore, this, "read", key);
    }

    public async IAsyncEnumerable<ObjectEntry> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (ObjectEntry file in FindAsync(prefix, path => !FolderKeys.IsPartial(path), cancellation))
        {
            yield return file with { Key = FolderKeys.KeyOf(file.Key) };
        }
    }

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation) => DeleteAsync(
        keys is [var first, ..] ? first : "", keys.Select(key => PathOf("delete", key)), cancellation);

    public async Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation)
    {
        await foreach (ObjectEntry file in FindAsync(
            prefix, path => FolderKeys.TargetOf(path) is not null, cancellation))
        {
            if (file.WrittenAt < before)
            {
                await DeleteAsync(file.Key, [file.Key], cancellation);
            }
        }
    }

    public void Dispose()
    {
    }

    private Task<bool> WriteAsync(string key, IObjectContent content, bool replaces, CancellationToken cancellation) =>
        CallAsync(
            "write", key,
            () =>
            {
                string path = PathOf("write", key);
                if (!_files.HasRoot && CreatesRoot && !_hasSeenRoot)
                {
                    _files.CreateRoot();
                }

                RequireRoot("write", key);
                bool isPlaced = _files.Write(path, content, replaces, cancellation);
                RequireRoot("write", key);
                return isPlaced;
            },
            cancellation);

    private Task<bool> DeleteAsync(string name, IEnumerable<string> paths, CancellationToken cancellation) => CallAsync(
        "delete", name,
        () =>
        {
            RequireRoot("delete", name);
            _files.Delete(paths);
            RequireRoot("delete", name);
            return true;
        },
        cancellation);

    /// <summary>Returns files with their paths in place of keys, and reads one folder at a time.</summary>
    private async IAsyncEnumerable<ObjectEntry> FindAsync(
        string prefix, Func<string, bool> matches, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string start = prefix[..(prefix.LastIndexOf('/') + 1)];
        Stack<string> pending = new([PathOf("list", start + "x")[..^1]]);
        while (pending.TryPop(out string? folder))
        {
            (List<ObjectEntry> files, List<string> folders) = await CallAsync(
                "list", prefix,
                () =>
                {
                    RequireRoot("list", prefix);
                    var found = _files.List(folder, path => matches(path) && Begins(FolderKeys.KeyOf(path), prefix));
                    RequireRoot("list", prefix);
                    return found;
                },
                cancellation);
            foreach (string inner in folders)
            {
                if (FolderKeys.KeyOf(inner) is var key && (Begins(key, prefix) || Begins(prefix, key)))
                {
                    pending.Push(inner);
                }
            }

            foreach (ObjectEntry file in files)
            {
                yield return file;
            }
        }

        static bool Begins(string text, string start) => text.StartsWith(start, StringComparison.Ordinal);
    }

    private async Task<T> CallAsync<T>(string action, string key, Func<T> call, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        T result = default!;
        await Run(
            () =>
            {
                if (CheckVolume() is { } reason)
                {
                    throw StoreErrors.Of(ObjectStoreError.NoStore, this, action, key, reason);
                }

                try
                {
                    if (_anchor is { } anchor && !storage.FileExists(anchor) && _files.IsEmpty)
                    {
                        throw StoreErrors.Of(
                            ObjectStoreError.NoStore, this, action, key,
                            "the directory had objects and is empty now; if that is intended, restart the node");
                    }

                    result = call();
                    string? path = IsAnchor(key) ? $"{_files.Root}/{FolderKeys.PathOf(key)}" : null;
                    _anchor ??= path is not null && storage.FileExists(path) ? path : null;
                }
                catch (StorageException error) when (IsOwn(error))
                {
                    throw StoreErrors.Of(ErrorOf(error), this, action, key, error.InnerException?.Message);
                }
            },
            cancellation);
        return result;
    }

    // True for an error in the store's folder. A write also reads its content from a log directory, and an error there
    // is no failure of the store.
    private bool IsOwn(StorageException error) => error.Path.StartsWith(_files.Root, StringComparison.Ordinal)
        || error.Path == "." || (error.Path.Length > 0 && _files.Root.StartsWith(error.Path, StringComparison.Ordinal));

    private ObjectStoreError ErrorOf(StorageException error) => error.Kind switch
    {
        StorageErrorKind.NoSpace => ObjectStoreError.Full,
        StorageErrorKind.AccessDenied => ObjectStoreError.Denied,
        _ => _files.HasRoot ? ObjectStoreError.Unavailable : ObjectStoreError.NoStore,
    };

    private void RequireRoot(string action, string key) =>
        _hasSeenRoot = _files.HasRoot ? true : throw StoreErrors.Of(ObjectStoreError.NoStore, this, action, key);

    private string PathOf(string action, string key) => FolderKeys.IsValid(key)
        ? FolderKeys.PathOf(key)
        : throw new ObjectStoreException(
            ObjectStoreError.Denied,
            $"Cannot {action} {key} in {Name}: the key is not a valid path inside the directory");
}
