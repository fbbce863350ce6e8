using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>Reads a file without growing the page cache, so that a long scan evicts no hot data.</summary>
/// <remarks>Cached pages stay. Pages that come from the disk are dropped after the read. Where the system cannot tell
/// the two apart (anything but 64-bit Linux with RWF_NOWAIT), this is an ordinary read.</remarks>
internal static unsafe partial class UncachedReads
{
    private const int ReadOnlyCloseOnExec = 0x80000;
    private const int NoWait = 8;
    private const int WouldBlock = 11;
    private const int AdviseRandom = 1;
    private const int AdviseDontNeed = 4;
    private const int WriteAndWait = 7;

    // The cache has runs of pages up to this size, and drops a run only as a whole.
    private const long LargestFolio = 2 << 20;

    private static readonly bool IsSupported = OperatingSystem.IsLinux() && Environment.Is64BitProcess
        && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "preadv2", out _);

    /// <returns>The number of bytes read. A short read means the end of the file.</returns>
    public static int Read(IStorageFile file, Span<byte> target, long position)
    {
        int done = 0;
        if (IsSupported && FileWrapper.OsFileOf(file) is { } osFile)
        {
            SafeFileHandle handle = osFile.Hold();
            try
            {
                done = Read(handle, target, position);
            }
            finally
            {
                osFile.Release();
            }
        }

        return done + file.Read(target[done..], position + done);
    }

    /// <summary>Removes a file from the page cache, from a position on.</summary>
    public static void Drop(SafeFileHandle file, long position)
    {
        if (IsSupported)
        {
            // Only pages that are written can be dropped. If that fails, the next read shows what is missing.
            long start = position / LargestFolio * LargestFolio;
            _ = DiskSync.SyncRange(file, start, 0, WriteAndWait);
            _ = Advise(file, start, 0, AdviseDontNeed);
        }
    }

    /// <summary>Tests if a byte is known to be missing from the page cache.</summary>
    public static bool WouldWait(IStorageFile file, long position)
    {
        if (!IsSupported || FileWrapper.OsFileOf(file) is not DiskFile disk || !disk.TryHold())
        {
            return false;
        }

        try
        {
            return disk.Use(
                static (handle, at) =>
                    Read(handle, stackalloc byte[1], at, NoWait) < 0 && Marshal.GetLastPInvokeError() == WouldBlock,
                position);
        }
        finally
        {
            disk.Release();
        }
    }

    private static int Read(SafeFileHandle file, Span<byte> target, long position)
    {
        // Read-ahead would make cold pages look cached. It is turned off on a second descriptor, because consumers
        // need it on the first.
        int descriptor = Open($"/proc/self/fd/{file.DangerousGetHandle()}", ReadOnlyCloseOnExec);
        if (descriptor < 0)
        {
            return 0;
        }

        using SafeFileHandle own = new(descriptor, ownsHandle: true);
        _ = Advise(own, 0, 0, AdviseRandom);
        int cached = Read(own, target, position, NoWait);
        if (cached == target.Length || (cached < 0 && Marshal.GetLastPInvokeError() != WouldBlock))
        {
            return Math.Max(cached, 0);
        }

        cached = Math.Max(cached, 0);
        int cold = Math.Max(Read(own, target[cached..], position + cached, 0), 0);
        long page = Environment.SystemPageSize;
        long start = (position + cached) / page * page;
        _ = Advise(own, start, ((position + target.Length + page - 1) / page * page) - start, AdviseDontNeed);
        return cached + cold;
    }

    private static int Read(SafeFileHandle file, Span<byte> target, long position, int flags)
    {
        fixed (byte* start = target)
        {
            nint* vector = stackalloc nint[] { (nint)start, target.Length };
            return (int)ReadVectors(file, vector, 1, position, flags);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long position, long length, int advice);

    [LibraryImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    private static partial nint ReadVectors(SafeFileHandle file, nint* vectors, int count, long position, int flags);
}
