using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>An exclusive lock on a directory's lock file that excludes Apache Kafka too.</summary>
/// <remarks>.NET locks with flock and Java with fcntl. On Linux the two do not conflict, so this takes both. They do
/// conflict on macOS, and on Windows a file that is not shared cannot be opened twice.</remarks>
internal sealed partial class DirectoryLock : IDisposable
{
    private const int SetProcessLock = 6; // F_SETLK
    private const int SetOpenFileLock = 37; // F_OFD_SETLK: closing another descriptor of the file does not release it
    private const short WriteLock = 1;
    private const short Unlock = 2;
    private const int AccessDenied = 13;
    private const int InvalidArgument = 22;
    private const int SharingViolation = 32;

    private readonly SafeFileHandle _file;

    /// <exception cref="StorageException">Another process holds the lock.</exception>
    public DirectoryLock(string path)
    {
        try
        {
            _file = BusyFiles.Retry(
                () => File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        }
        catch (IOException error) when ((error.HResult & 0xFFFF) == Conflict)
        {
            throw new StorageException(StorageErrorKind.Locked, path, error);
        }

        // Any other error means that the file system has no record locks, and Kafka cannot run on it.
        int result = SetRecordLock(WriteLock);
        if (result == Conflict || result == AccessDenied)
        {
            _file.Dispose();
            throw new StorageException(
                StorageErrorKind.Locked, path, new IOException("another process holds the lock"));
        }
    }

    /// <summary>The error code for a lock that is taken: EWOULDBLOCK outside Windows.</summary>
    private static int Conflict => OperatingSystem.IsWindows() ? SharingViolation : WouldBlock;

    private static int WouldBlock => OperatingSystem.IsLinux() ? 11 : 35;

    public void Dispose()
    {
        if (!_file.IsClosed)
        {
            // Closing is not enough while a child process between fork and exec shares the open file.
            SetRecordLock(Unlock);
            _file.Dispose();
        }
    }

    /// <summary>Returns errno, or 0.</summary>
    private int SetRecordLock(short type)
    {
        if (!OperatingSystem.IsLinux())
        {
            return 0;
        }

        // struct flock starts with the type on every architecture; zeros after it select the whole file.
        short[] range = new short[16];
        range[0] = type;
        return Control(_file, SetOpenFileLock, range) == 0
            || (Marshal.GetLastPInvokeError() == InvalidArgument && Control(_file, SetProcessLock, range) == 0)
                ? 0
                : Marshal.GetLastPInvokeError();
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, ReadOnlySpan<short> range);
}
