using System.Runtime.InteropServices;

namespace KRaftSharp.Log.Storage;

/// <summary>Renames and deletions that also work while this process has the files open.</summary>
/// <remarks>Windows can rename an open file, but cannot replace it or rename its directory. Except on recent NTFS, a
/// deleted file also keeps its name until it is closed. The ways around take several steps, so they are not atomic.
/// </remarks>
internal static partial class DiskMoves
{
    public static void MoveFile(string from, string to, bool isTargetOpen)
    {
        string? old = isTargetOpen && OperatingSystem.IsWindows() ? MoveAway(to) : null;
        try
        {
            BusyFiles.Replace(from, to);
        }
        catch when (old is not null)
        {
            File.Move(old, to);
            throw;
        }

        if (old is not null)
        {
            DeleteFile(old, isOpen: false);
        }
    }

    /// <summary>Renames a closed file unless the target exists.</summary>
    /// <remarks>On Unix, .NET looks for the target and then renames, so two callers can both succeed. That remains only
    /// for file systems without hard links.</remarks>
    public static bool TryMoveToNewName(string from, string to)
    {
        if (!OperatingSystem.IsWindows() && Link(from, to) == 0)
        {
            File.Delete(from);
            return true;
        }

        try
        {
            BusyFiles.Retry(() => File.Move(from, to));
            return true;
        }
        catch (IOException) when (File.Exists(to))
        {
            return false;
        }
    }

    public static void DeleteFile(string path, bool isOpen)
    {
        if ((isOpen && OperatingSystem.IsWindows() ? MoveAway(path) : path) is { } name)
        {
            BusyFiles.Delete(name);
        }
    }

    public static void MoveDirectory(string from, string to, bool hasOpenFiles)
    {
        try
        {
            if (hasOpenFiles)
            {
                Directory.Move(from, to); // a wait would not end our own use
            }
            else
            {
                BusyFiles.Retry(() => Directory.Move(from, to));
            }
        }
        catch (Exception error) when (
            OperatingSystem.IsWindows() && DiskErrors.IsStorageError(error) && !Path.Exists(to))
        {
            BusyFiles.Retry(() => MoveFileByFile(from, to));
        }
    }

    internal static void MoveFileByFile(string from, string to)
    {
        Directory.CreateDirectory(to);
        // In this order partition.metadata follows the segments, so a remainder keeps its topic id.
        foreach (string file in Directory.GetFiles(from).Order(StringComparer.Ordinal))
        {
            TryMove(file, Path.Combine(to, Path.GetFileName(file)));
        }

        Directory.Delete(from);
    }

    /// <summary>Frees a name. The file leaves its directory too, which could otherwise not be deleted or moved.
    /// Returns the new path, or null if there is no such file.</summary>
    internal static string? MoveAway(string path)
    {
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        string away = Path.Combine(
            Path.GetDirectoryName(folder) ?? folder, $"{Guid.NewGuid():N}{SegmentFiles.Deleted}");
        return BusyFiles.Retry(() => TryMove(path, away)) ? away : null;
    }

    // The timer of a delayed deletion can remove a file at any moment.
    private static bool TryMove(string from, string to)
    {
        try
        {
            File.Move(from, to);
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string from, string to);
}
