namespace KRaftSharp.Log.Storage;

/// <summary>A symbolic link that keeps Apache Kafka from opening a log while this process lives. Linux only.</summary>
/// <remarks>Kafka writes to the metadata log before it takes a <see cref="DirectoryLock"/>. Still earlier it lists the
/// producer snapshots, and exits at a name that is no offset. It skips a dangling link. This link points into
/// /proc/PID, so it dangles when the process ends, and a killed node leaves nothing to clean up.</remarks>
public sealed class InUseLink : IDisposable
{
    public const string Name = "in-use-by-kraftsharp" + SegmentFiles.ProducerSnapshot;

    private readonly string _path;

    private InUseLink(string path) => _path = path;

    /// <summary>Returns null if the storage cannot have such a link.</summary>
    public static InUseLink? TryCreate(IStorage storage, string directory)
    {
        if (!storage.IsRealDisk || !OperatingSystem.IsLinux())
        {
            return null;
        }

        try
        {
            string path = SegmentFiles.Path(directory, Name);
            File.Delete(path);
            File.CreateSymbolicLink(path, $"/proc/{Environment.ProcessId}/comm");
            return new InUseLink(path);
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            return null;
        }
    }

    public void Dispose()
    {
        try
        {
            File.Delete(_path);
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            // The link loses its effect when the process ends.
        }
    }
}
