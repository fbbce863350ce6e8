namespace KRaftSharp.Log.Storage;

/// <summary>Access to files that a log can do without, and that another thread can delete at any time.</summary>
internal static class OptionalFiles
{
    /// <summary>Returns null if there is no such file.</summary>
    public static IStorageFile? TryOpen(this IStorage storage, string path, StorageOpenMode mode)
    {
        try
        {
            return storage.Open(path, mode);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            return null;
        }
    }

    public static void FlushIfPresent(this IStorage storage, string path)
    {
        using IStorageFile? file = storage.TryOpen(path, StorageOpenMode.Existing);
        file?.Flush();
    }
}
