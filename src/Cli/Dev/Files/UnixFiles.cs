using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Dev;

/// <summary>The calls for files that .NET lacks. Not for Windows.</summary>
internal static partial class UnixFiles
{
    private const UnixFileMode OfOthers = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>True if both paths lead to one file, also through links.</summary>
    public static bool AreSame(string one, string other) =>
        one == other || (RealPath(one, 0) is { } real && real == RealPath(other, 0));

    /// <summary>Hides from other users the files that this process and its children create from now on.</summary>
    public static void KeepNewFilesPrivate() => _ = SetMask((int)OfOthers);

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial string? RealPath(string path, nint buffer);

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial int SetMask(int mask);
}
