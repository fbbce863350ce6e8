using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>The entries of a large index file that no longer changes. Any thread.</summary>
/// <remarks>They are read on demand and cached until the garbage collector reclaims them. The file is not
/// memory-mapped: a mapped page that cannot be read raises SIGBUS, which ends a .NET process.</remarks>
internal sealed class SealedIndex(IStorageFile file, int length, byte[] tail, byte[]? entries) : IDisposable
{
    private readonly WeakReference<byte[]?> _cache = new(entries);

    public int Length => length;

    /// <summary>The last entries, kept in memory: loading a log rarely needs others.</summary>
    public ReadOnlySpan<byte> Tail => tail;

    /// <summary>Returns what is left of the file. Fewer entries only slow reads down, until a scan rebuilds them.
    /// </summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public byte[] ReadEntries()
    {
        if (!_cache.TryGetTarget(out byte[]? bytes))
        {
            bytes = ReadRemaining();
            _cache.SetTarget(bytes);
        }

        return bytes;
    }

    public static byte[]? TryRead(IStorageFile file, int position, int length)
    {
        byte[] bytes = GC.AllocateUninitializedArray<byte>(length);
        return file.Read(bytes, position) == length ? bytes : null;
    }

    public void Dispose() => file.Dispose();

    private byte[] ReadRemaining()
    {
        try
        {
            byte[] bytes = GC.AllocateUninitializedArray<byte>(length);
            int count = file.Read(bytes, 0);
            return count == length ? bytes : bytes[..count];
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            return []; // it was removed while it was idle and closed
        }
    }
}
