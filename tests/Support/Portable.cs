namespace KRaftSharp.Tests;

/// <summary>Lets a test write its lines with <c>\n</c> and its paths with <c>/</c> on every system.</summary>
/// <remarks>Only on Windows does it change a text, so a stray <c>\r</c> or backslash still fails a test elsewhere.
/// </remarks>
internal static class Portable
{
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

    /// <summary>Lists the files that match a pattern. Wine 8 finds none for the form in which .NET otherwise passes a
    /// dot before a star.</summary>
    public static string[] Files(string folder, string pattern) =>
        Directory.GetFiles(folder, pattern, new EnumerationOptions { MatchCasing = MatchCasing.CaseSensitive });

    /// <summary>Returns an unused path on the current drive, which <see cref="WithoutDrive"/> takes.</summary>
    public static string NewPathOnThisDrive() => Slashes(Path.Combine(
        OperatingSystem.IsWindows() ? Environment.CurrentDirectory : Path.GetTempPath(),
        $"kraftsharp-test-{Guid.NewGuid():N}"));

    /// <summary>Returns a path for a variable of a config provider, in which a colon ends the path.</summary>
    public static string WithoutDrive(string path) => $"/{Slashes(path[Path.GetPathRoot(path)!.Length..])}";
}
