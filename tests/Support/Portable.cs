using System.Runtime.InteropServices;

namespace KRaftSharp.Tests;

/// <summary>Lets a test write its lines with <c>\n</c> and its paths with <c>/</c> on every system.</summary>
/// <remarks>Only on Windows does it change a text, so a stray <c>\r</c> or backslash still fails a test elsewhere.
/// </remarks>
internal static class Portable
{
    public static bool IsWine { get; } = OperatingSystem.IsWindows()
        && NativeLibrary.TryGetExport(NativeLibrary.Load("ntdll.dll"), "wine_get_version", out _);

    /// <summary>Returns what a writer or a process has written, with <c>\n</c> for the system's end of a line.
    /// </summary>
    public static string Lines(string text) => text.Replace(Environment.NewLine, "\n", StringComparison.Ordinal);

    /// <inheritdoc cref="Lines(string)"/>
    public static string Lines(StringWriter writer) => Lines(writer.ToString());

    /// <summary>Returns a path, or a text with paths, with <c>/</c> for the system's separator. Such a path is also
    /// safe in a properties file, where a backslash starts an escape.</summary>
    public static string Slashes(string text) => text.Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Creates a temporary folder, and returns its path with <c>/</c>.</summary>
    public static string NewFolder(string? prefix = null) => Slashes(Directory.CreateTempSubdirectory(prefix).FullName);

    /// <summary>Creates an empty temporary file, and returns its path with <c>/</c>.</summary>
    public static string NewFile() => Slashes(Path.GetTempFileName());

    /// <summary>Returns a full path for a variable of a config provider, in which a colon ends the path.</summary>
    public static string WithoutDrive(string path)
    {
        string rooted = $"/{Slashes(path[Path.GetPathRoot(path)!.Length..])}";
        Assert.SkipUnless(
            Path.GetFullPath(rooted).Equals(Path.GetFullPath(path), StringComparison.OrdinalIgnoreCase),
            "a variable cannot have the colon of a drive, and temporary files are on another drive");
        return rooted;
    }
}
