using KRaftSharp.Log.Storage;
using KRaftSharp.Testing.Nodes;

namespace KRaftSharp.Testing.Storage;

/// <summary>A storage wrapper that rejects reads and writes after its node is killed.</summary>
internal sealed class KillableStorage(IStorage inner, NodeLifetime life) : IStorage
{
    private readonly Lock _gate = new();
    private readonly HashSet<IDisposable> _open = [];

    private bool IsKilled => life.IsDead;

    public IStorageFile Open(string path, StorageOpenMode mode)
    {
        ThrowIfKilled(path);
        return new OpenFile(Track(inner.Open(path, mode)), this);
    }

    public bool FileExists(string path) => inner.FileExists(path);

    public bool DirectoryExists(string path) => inner.DirectoryExists(path);

    public string? LinkTarget(string path) => inner.LinkTarget(path);

    public bool IsDeviceName(string name) => inner.IsDeviceName(name);

    public void CreateDirectory(string path)
    {
        ThrowIfKilled(path);
        inner.CreateDirectory(path);
    }

    public IReadOnlyList<string> ListFiles(string directory) => inner.ListFiles(directory);

    public IReadOnlyList<string> ListDirectories(string directory) => inner.ListDirectories(directory);

    public void Rename(string from, string to)
    {
        ThrowIfKilled(from);
        inner.Rename(from, to);
    }

    public void Delete(string path)
    {
        ThrowIfKilled(path);
        inner.Delete(path);
    }

    public void DeleteDirectory(string path)
    {
        ThrowIfKilled(path);
        inner.DeleteDirectory(path);
    }

    public void SyncDirectory(string directory)
    {
        ThrowIfKilled(directory);
        inner.SyncDirectory(directory);
    }

    public (long TotalBytes, long UsableBytes) SpaceOf(string directory) => inner.SpaceOf(directory);

    public byte[] ReadAllBytes(string path) => inner.ReadAllBytes(path);

    public void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true)
    {
        ThrowIfKilled(path);
        inner.WriteAtomically(path, bytes, isDurable);
    }

    public IDisposable LockDirectory(string directory) => Track(inner.LockDirectory(directory));

    /// <summary>Closes the files and the directory locks, as the end of a process does.</summary>
    public void CloseAll()
    {
        lock (_gate)
        {
            foreach (IDisposable open in _open)
            {
                open.Dispose();
            }

            _open.Clear();
        }
    }

    private T Track<T>(T open)
        where T : IDisposable
    {
        lock (_gate)
        {
            _open.Add(open);
        }

        return open;
    }

    private void Close(IStorageFile file)
    {
        lock (_gate)
        {
            _open.Remove(file);
        }

        file.Dispose();
    }

    private void ThrowIfKilled(string path)
    {
        if (IsKilled)
        {
            throw new StorageException(StorageErrorKind.Io, path);
        }
    }

    private sealed class OpenFile(IStorageFile inner, KillableStorage owner) : IStorageFile
    {
        public string Path => inner.Path;

        public long Length => Alive.Length;

        private IStorageFile Alive => owner.IsKilled ? throw new StorageException(StorageErrorKind.Io, Path) : inner;

        public int Read(Span<byte> target, long position) => Alive.Read(target, position);

        public void Write(ReadOnlySpan<byte> bytes, long position) => Alive.Write(bytes, position);

        public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position) => Alive.Write(buffers, position);

        public void Truncate(long length) => Alive.Truncate(length);

        public void Flush() => Alive.Flush();

        public ValueTask FlushAsync() => owner.IsKilled
            ? ValueTask.FromException(new StorageException(StorageErrorKind.Io, Path))
            : inner.FlushAsync();

        public void Dispose() => owner.Close(inner);
    }
}
