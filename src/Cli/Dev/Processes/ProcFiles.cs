namespace KRaftSharp.Cli.Dev;

/// <summary>Reads the files in /proc, where a process can end at any time or belong to another user.</summary>
internal static class ProcFiles
{
    /// <summary>Returns an empty text if the file cannot be read.</summary>
    public static string Read(string path) => OrElse(() => File.ReadAllText(path), "");

    public static bool HasOpen(string process, string target) => OrElse(
        () => Directory.EnumerateFileSystemEntries(Path.Combine(process, "fd"))
            .Any(file => OrElse(() => new FileInfo(file).LinkTarget, null) == target),
        false);

    private static T OrElse<T>(Func<T> read, T fallback)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return fallback;
        }
    }
}
