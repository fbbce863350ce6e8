using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Dev;

/// <summary>The calls for files that .NET lacks. Not for Windows.</summary>
internal static partial class UnixFiles
{
    /// <summary>True if both paths lead to one file, also through links.</summary>
    public static bool AreSame(string one, string other) =>
        one == other || (RealPath(one, 0) is { } real && real == RealPath(other, 0));

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial string? RealPath(string path, nint buffer);
}
