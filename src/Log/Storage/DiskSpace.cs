using System.Runtime.InteropServices;

namespace KRaftSharp.Log.Storage;

/// <summary>The size and the free space of the volume that holds a directory.</summary>
internal static partial class DiskSpace
{
    public static (long TotalBytes, long UsableBytes) Of(string directory)
    {
        string path = Path.GetFullPath(directory);
        if (!OperatingSystem.IsWindows())
        {
            DriveInfo drive = new(path);
            return (drive.TotalSize, drive.AvailableFreeSpace);
        }

        // There, DriveInfo knows only drive letters: it rejects a network path, and overlooks a mounted folder.
        return GetSpace($@"{path.TrimEnd('\\')}\", out long usable, out long total, out _)
            ? (total, usable)
            : throw new IOException(Marshal.GetLastPInvokeErrorMessage(), Marshal.GetHRForLastWin32Error());
    }

    [LibraryImport(
        "kernel32", EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true,
        StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetSpace(string directory, out long usable, out long total, out long free);
}
