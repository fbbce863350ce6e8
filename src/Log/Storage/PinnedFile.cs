using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>Keeps a deleted file open, so that <c>DeletionPacer</c> can free its disk blocks a few at a time. If a
/// large file were freed at once, the flushes of all other files on that disk would have to wait.</summary>
/// <remarks>The file system frees the rest when the descriptor closes, also at a crash. Only for 64-bit Linux, which
/// can tell whether any process still reads the file.</remarks>
internal sealed partial class PinnedFile(SafeFileHandle handle) : IDisposable
{
    private const long MinBytes = 1 << 20;

    // Linux's values for fcntl: F_SETSIG, SIGURG, F_SETLEASE, F_WRLCK and F_UNLCK.
    private const int SetSignal = 10;
    private const int UrgentSignal = 23;
    private const int SetLease = 1024;
    private const int WriteLease = 1;
    private const int NoLease = 2;

    /// <summary>False if the deletion has failed, or a link such as that of <c>cp -al</c> keeps the file.</summary>
    public bool IsNameless => FileStatus.Of(handle) is { Links: 0 };

    /// <summary>True if the file is open or mapped elsewhere, in this process or another, or if that is unknown.
    /// </summary>
    /// <remarks>Linux grants a write lease only if nobody else has the file open, so this takes a lease and gives it
    /// back. If someone opens the file meanwhile, Linux sends SIGIO, which would end the process. So the code first
    /// asks for SIGURG instead, which is ignored by default.</remarks>
    public bool MayHaveReaders => Control(handle, SetSignal, UrgentSignal) != 0
        || Control(handle, SetLease, WriteLease) != 0 || Control(handle, SetLease, NoLease) != 0;

    /// <summary>Lists the files that are worth pinning: the one at a path, or those in a directory.</summary>
    public static string[] LargeFilesAt(string path)
    {
        try
        {
            return Array.FindAll(Directory.Exists(path) ? Directory.GetFiles(path) : [path], IsLarge);
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            return []; // their deletion reports the error
        }
    }

    /// <summary>Returns null if the file is small, or cannot be opened.</summary>
    public static PinnedFile? TryOpen(string path)
    {
        try
        {
            return IsLarge(path) ? new PinnedFile(DiskFile.OpenHandle(path, FileMode.Open, FileAccess.Write)) : null;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            return null;
        }
    }

    /// <summary>Cuts the file at the last multiple of a step. Returns the bytes freed: 0 at the end or after an error.
    /// </summary>
    /// <remarks>A cut inside a page would zero its rest, which a socket may still have to send.</remarks>
    public long Shorten(long stepBytes)
    {
        try
        {
            long length = RandomAccess.GetLength(handle);
            long rest = Math.Max(0, length - 1) / stepBytes * stepBytes;
            RandomAccess.SetLength(handle, rest);
            return length - rest;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            return 0;
        }
    }

    public void Dispose() => handle.Dispose();

    private static bool IsLarge(string path) => new FileInfo(path) is { Exists: true, Length: >= MinBytes };

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, int argument);
}
