using KRaftSharp.Log.Storage;
using KRaftSharp.Testing.Nodes;

namespace KRaftSharp.Testing.Storage;

/// <summary>A storage wrapper that rejects writes after its node is killed.</summary>
internal sealed class KillableStorage(IStorage inner, NodeLifetime life) : IStorage
{
    private readonly Lock _gate = new();
    private readonly List<IDisposable> _locks = [];

    public IStorageFile Open(string path, StorageOpenMode mode)
    {
        ThrowIfKilled(path);
        return new OpenFile(inner.Open(path, mode), life);
    }

    public bool FileExists(string path) => inner.FileExists(path);

    public bool DirectoryExists(string path) => inner.DirectoryExists(path);

    public string? LinkTarget(string path) => inner.LinkTarget(path);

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

    public IDisposable LockDirectory(string directory)
    {
        IDisposable held = inner.LockDirectory(directory);
        lock (_gate)
        {
            _locks.Add(held);
        }

        return held;
    }

    /// <summary>Releases the directory locks, so that the node can restart.</summary>
    public void ReleaseLocks()
    {
        lock (_gate)
        {
            _locks.ForEach(held => held.Dispose());
            _locks.Clear();
        }
    }

    private void ThrowIfKilled(string path)
    {
        if (life.IsDead)
        {
            throw new StorageException(StorageErrorKind.Io, path);
        }
    }

    private sealed class OpenFile(IStorageFile inner, NodeLifetime life) : IStorageFile
    {
        public string Path => inner.Path;

        public long Length => inner.Length;

        public int Read(Span<byte> target, long position) => inner.Read(target, position);

        public void Write(ReadOnlySpan<byte> bytes, long position)
        {
            ThrowIfKilled();
            inner.Write(bytes, position);
        }

        public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position)
        {
            ThrowIfKilled();
            inner.Write(buffers, position);
        }

        public void Truncate(long length)
        {
            ThrowIfKilled();
            inner.Truncate(length);
        }

        public void Flush()
        {
            ThrowIfKilled();
            inner.Flush();
        }

        public ValueTask FlushAsync() => life.IsDead
            ? ValueTask.FromException(new StorageException(StorageErrorKind.Io, Path))
            : inner.FlushAsync();

        public void Dispose() => inner.Dispose();

        private void ThrowIfKilled()
        {
            if (life.IsDead)
            {
                throw new StorageException(StorageErrorKind.Io, Path);
            }
        }
    }
}
