using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Broker.Node;

/// <summary>One log directory of a broker.</summary>
/// <param name="TotalBytes">The size of the volume, or 0 if the directory is offline.</param>
/// <param name="FreeBytes">The usable space on the volume.</param>
/// <param name="IsFull">True if the directory is offline for lack of space.</param>
internal sealed record DiskState(string Path, bool IsOnline, long TotalBytes, long FreeBytes, bool IsFull = false)
{
    public static DiskState Of(LogDirectory directory, IStorage storage)
    {
        if (directory.IsOnline)
        {
            try
            {
                (long total, long free) = storage.SpaceOf(directory.Path);
                return new DiskState(directory.Path, true, total, free);
            }
            catch (StorageException)
            {
                // The next write takes the directory offline.
            }
        }

        return new DiskState(directory.Path, false, 0, 0, directory.IsFull);
    }
}
