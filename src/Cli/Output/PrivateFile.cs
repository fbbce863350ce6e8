using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Output;

/// <summary>Writes files that only their owner can read. On Windows they have the rights of their folder.</summary>
internal static class PrivateFile
{
    /// <summary>Replaces a file by a rename, so that no other process reads half of it.</summary>
    public static void Write(string path, string text)
    {
        BusyFiles.Delete(path + ".new");
        using (StreamWriter file = new(Create(path + ".new")))
        {
            file.Write(text);
        }

        BusyFiles.Replace(path + ".new", path);
    }

    /// <exception cref="IOException">The file exists.</exception>
    public static FileStream Create(string path)
    {
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }
}
