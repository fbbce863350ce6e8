using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>A file whose reads leave the page cache as it is.</summary>
internal sealed class UncachedFile(IStorageFile inner) : FileWrapper(inner)
{
    private readonly IStorageFile _file = inner;

    /// <summary>Returns null if the file does not exist.</summary>
    public static UncachedFile? TryOpen(IStorage storage, string path) =>
        storage.TryOpen(path, StorageOpenMode.Read) is { } file ? new UncachedFile(file) : null;

    /// <summary>Returns the content of a file, or null if it is missing or has another length.</summary>
    public static byte[]? TryRead(IStorage storage, string path, int length)
    {
        using UncachedFile? opened = TryOpen(storage, path);
        byte[]? bytes = opened?.Length == length ? new byte[length] : null;
        return bytes is not null && opened!.Read(bytes, 0) == length ? bytes : null;
    }

    public override int Read(Span<byte> target, long position) => UncachedReads.Read(_file, target, position);
}
