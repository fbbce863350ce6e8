namespace KRaftSharp.Log.Storage;

/// <summary>The creation of a directory that must survive a power loss.</summary>
public static class DurableDirectories
{
    /// <summary>Creates a directory and its parents if they do not exist, and flushes each new name. A flushed file is
    /// lost with its directory if that name is not on the disk.</summary>
    public static void CreateDurably(this IStorage storage, string path)
    {
        string name = path.TrimEnd('/');
        if (name is "" or "." || storage.DirectoryExists(path))
        {
            return;
        }

        string parent = name.LastIndexOf('/') is >= 0 and int slash ? name[..(slash + 1)] : ".";
        storage.CreateDurably(parent);
        storage.CreateDirectory(path);
        storage.SyncDirectory(parent);
    }
}
