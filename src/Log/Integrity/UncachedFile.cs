using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>A read-only file that leaves the page cache as it is. Bytes that the disk cannot read count as missing.
/// </summary>
/// <remarks>A scan meets every bad sector. If that failed the log directory, it would do so after each start.</remarks>
internal sealed class UncachedFile(IStorageFile file) : IStorageFile
{
    public string Path => file.Path;

    public long Length => file.Length;

    /// <summary>Returns null if the file does not exist.</summary>
    public static UncachedFile? TryOpen(IStorage storage, string path)
    {
        try
        {
            return new UncachedFile(storage.Open(path, StorageOpenMode.Read));
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            return null;
        }
    }

    /// <summary>Returns the content of a file, or null if it is missing or has another length.</summary>
    public static byte[]? TryRead(IStorage storage, string path, int length)
    {
        using UncachedFile? opened = TryOpen(storage, path);
        byte[]? bytes = opened?.Length == length ? new byte[length] : null;
        return bytes is not null && opened!.Read(bytes, 0) == length ? bytes : null;
    }

    public int Read(Span<byte> target, long position)
    {
        try
        {
            return UncachedReads.Read(file, target, position);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Io)
        {
            return 0;
        }
    }

    public void Write(ReadOnlySpan<byte> bytes, long position) => throw new NotSupportedException();

    public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position) => throw new NotSupportedException();

    public void Truncate(long length) => throw new NotSupportedException();

    public void Flush() => throw new NotSupportedException();

    public ValueTask FlushAsync() => throw new NotSupportedException();

    public void Dispose() => file.Dispose();
}
