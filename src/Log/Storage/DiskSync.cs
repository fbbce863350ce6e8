using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>Calls fsync and reports every error that it returns.</summary>
/// <remarks>.NET cannot sync a directory, and ignores EROFS, EINVAL and ENOTSUP for a file. ext4 returns EROFS after an
/// error has made it read-only, when the written data is lost.</remarks>
internal static partial class DiskSync
{
    private const int ReadOnly = 0;
    private const int NoEntry = 2;
    private const int Interrupted = 4;
    private const int WaitForWrites = 1;

    public static void Flush(SafeFileHandle file)
    {
        if (OperatingSystem.IsLinux())
        {
            Sync(file, DataSync); // covers the bytes and the size, but not the time of the last write
            return;
        }

        if (!OperatingSystem.IsWindows())
        {
            Sync(file, FileSync);
        }

        // FlushFileBuffers on Windows; F_FULLFSYNC on macOS, where fsync leaves data in the drive's cache.
        RandomAccess.FlushToDisk(file);
    }

    /// <summary>Throws for a failed write-back, as fsync would, but writes nothing. Only for Linux.</summary>
    public static void CheckWrites(SafeFileHandle file)
    {
        if (SyncRange(file, 0, 0, WaitForWrites) != 0)
        {
            throw LastError();
        }
    }

    public static void FlushDirectory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return; // NTFS journals names itself
        }

        int descriptor = Open(directory, ReadOnly);
        using SafeFileHandle handle = descriptor < 0 ? throw LastError() : new(descriptor, ownsHandle: true);
        Sync(handle, FileSync);
    }

    private static void Sync(SafeFileHandle handle, Func<SafeFileHandle, int> call)
    {
        while (call(handle) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw LastError();
            }
        }
    }

    private static IOException LastError()
    {
        int error = Marshal.GetLastPInvokeError();
        string message = Marshal.GetPInvokeErrorMessage(error);
        return error == NoEntry ? new DirectoryNotFoundException(message) : new IOException(message, error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FileSync(SafeFileHandle handle);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int DataSync(SafeFileHandle handle);

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    public static partial int SyncRange(SafeFileHandle handle, long position, long length, int flags);
}
