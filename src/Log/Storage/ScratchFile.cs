namespace KRaftSharp.Log.Storage;

/// <summary>A file that exists only to test a disk. Disposing it deletes it.</summary>
/// <remarks>Every failure is a <see cref="StorageException"/>.</remarks>
public sealed class ScratchFile(IStorage storage, string path) : IDisposable
{
    private long _length;

    public IStorageFile File { get; } = storage.Open(path, StorageOpenMode.OpenOrCreate);

    /// <summary>Appends, as a log does, so that a flush must also store the new size.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        File.Write(bytes, _length);
        _length += bytes.Length;
    }

    /// <summary>Flushes files of one directory as a node flushes its logs: with one shared flush where that is
    /// possible, and otherwise side by side. Returns the time until all are durable.</summary>
    public static async Task<TimeSpan> TimeFlushAsync(
        IStorage storage, IReadOnlyList<ScratchFile> files, TimeProvider time)
    {
        IStorageFile[] open = [.. files.Select(static one => one.File)];
        long start = time.GetTimestamp();
        if (open.Length < storage.MinSharedFlushFiles || !await storage.TryFlushTogetherAsync(open))
        {
            await Task.WhenAll(open.Select(static file => file.FlushAsync().AsTask()));
        }

        return time.GetElapsedTime(start);
    }

    public void Dispose()
    {
        File.Dispose();
        storage.Delete(path);
    }
}
