using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>The facts about an open file that .NET does not tell. Only for 64-bit Linux.</summary>
/// <param name="Links">The number of its names.</param>
internal readonly partial record struct FileStatus(long Device, uint Links)
{
    // struct statx, in words of 32 bits. Unlike struct stat, it is the same on all processors.
    private const int StatFields = 64;
    private const int KnownAt = 0;
    private const int LinksAt = 4;
    private const int OwnerAt = 5;
    private const int MajorAt = 34;
    private const int MinorAt = 35;
    private const int WantLinks = 4;
    private const int WantOwner = 8;
    private const int WorkingDirectory = -100;
    private const int OfDescriptor = 0x1000;

    public static bool IsSupported { get; } = OperatingSystem.IsLinux() && Environment.Is64BitProcess
        && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "statx", out _);

    /// <summary>Returns null if the system does not say.</summary>
    public static FileStatus? Of(SafeFileHandle file)
    {
        Span<uint> fields = stackalloc uint[StatFields];
        return Stat(file, "", OfDescriptor, WantLinks, fields) == 0 && (fields[KnownAt] & WantLinks) != 0
            ? new FileStatus(((long)fields[MajorAt] << 32) | fields[MinorAt], fields[LinksAt])
            : null;
    }

    /// <summary>Returns the user id of a path's owner, or null if the system does not say.</summary>
    public static uint? OwnerOf(string path)
    {
        Span<uint> fields = stackalloc uint[StatFields];
        using SafeFileHandle start = new(WorkingDirectory, ownsHandle: false);
        return Stat(start, path, 0, WantOwner, fields) == 0 && (fields[KnownAt] & WantOwner) != 0
            ? fields[OwnerAt]
            : null;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Stat(SafeFileHandle file, string path, int flags, int wanted, Span<uint> fields);
}
