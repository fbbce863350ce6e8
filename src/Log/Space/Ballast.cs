using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Space;

/// <summary>Files without content that reserve disk space. If another program fills the disk, <c>DirectorySpace</c>
/// deletes one of them, so that the node's most important writes still succeed.</summary>
/// <remarks>There are several, because that program may also take what one of them frees. Not thread-safe.</remarks>
internal sealed class Ballast(IStorage storage, string directory)
{
    public const int Files = 8;

    private const long MaxFileBytes = 4 << 20;

    /// <summary>The number of files at the last <see cref="Refill"/>, less those released since.</summary>
    public int Count { get; private set; }

    public static long FileBytes(long reserveBytes) => Math.Min(MaxFileBytes, reserveBytes / 2 / Files);

    /// <summary>Creates the missing files, as far as they fit into the spare bytes.</summary>
    public void Refill(long fileBytes, long spareBytes)
    {
        for (; Count < Files; Count++)
        {
            if (!storage.FileExists(PathOf(Count)))
            {
                spareBytes -= fileBytes;
                if (spareBytes < 0 || !storage.TryAllocate(PathOf(Count), fileBytes))
                {
                    return;
                }
            }
        }
    }

    /// <summary>Returns true if all files exist, and the disk really takes as much again.</summary>
    public bool ProvesRoom(long fileBytes)
    {
        bool fits = Count == Files && storage.TryAllocate(PathOf(Files), Files * fileBytes);
        storage.Delete(PathOf(Files));
        return fits;
    }

    /// <summary>Deletes one file. Returns false if none is left.</summary>
    public bool TryRelease()
    {
        for (int index = Files; index >= 0; index--)
        {
            if (storage.FileExists(PathOf(index)))
            {
                storage.Delete(PathOf(index));
                Count = Math.Min(Count, index);
                return true;
            }
        }

        return false;
    }

    private string PathOf(int index) => $"{directory}/.ballast-{index}";
}
