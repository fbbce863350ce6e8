using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>The size and the free space of the volume that holds a directory.</summary>
internal static partial class DiskSpace
{
    // struct statvfs, in words of 64 bits.
    private const int StatFields = 32;
    private const int UnitAt = 1;
    private const int TotalUnitsAt = 2;
    private const int UsableUnitsAt = 4;
    private const int TotalInodesAt = 5;
    private const int UsableInodesAt = 7;

    private static bool IsLinux64 => OperatingSystem.IsLinux() && Environment.Is64BitProcess;

    public static (long TotalBytes, long UsableBytes) Of(string directory)
    {
        string path = Path.GetFullPath(directory);
        Span<long> fields = stackalloc long[StatFields];
        if (IsLinux64 && StatVolume(path, fields) == 0)
        {
            return BytesOf(fields);
        }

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

    /// <summary>Returns the sizes in a struct statvfs. <see cref="DriveInfo"/> multiplies by the preferred size of a
    /// transfer, which on virtiofs is 256 times the unit.</summary>
    public static (long TotalBytes, long UsableBytes) BytesOf(ReadOnlySpan<long> fields) =>
        (fields[TotalUnitsAt] * fields[UnitAt], fields[UsableUnitsAt] * fields[UnitAt]);

    /// <summary>Returns null on other systems than 64-bit Linux, and if the file system has no limit.</summary>
    public static (long Total, long Usable)? InodesOf(string directory)
    {
        Span<long> fields = stackalloc long[StatFields];
        return IsLinux64 && StatVolume(directory, fields) == 0 && fields[TotalInodesAt] > 0
            ? (fields[TotalInodesAt], Math.Clamp(fields[UsableInodesAt], 0, fields[TotalInodesAt]))
            : null;
    }

    /// <summary>Gives a preallocated file its length. .NET ignores an exceeded quota when it preallocates, and the file
    /// would then hold no space.</summary>
    /// <exception cref="IOException">The disk or the quota has no room.</exception>
    public static void Occupy(SafeFileHandle file, long bytes)
    {
        if (IsLinux64 && Allocate((int)file.DangerousGetHandle(), 0, 0, bytes) != 0
            && Marshal.GetLastPInvokeError() is int code && DiskErrors.IsNoSpace(code))
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(code), code);
        }

        RandomAccess.SetLength(file, bytes);
    }

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVolume(string path, Span<long> fields);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int Allocate(int descriptor, int mode, long offset, long length);

    [LibraryImport(
        "kernel32", EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true,
        StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetSpace(string directory, out long usable, out long total, out long free);
}
