using System.Runtime.InteropServices;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Directories;

namespace KRaftSharp.Server.Hosting;

/// <summary>Keeps a node's records and credentials from the other users of its machine. The group keeps its rights,
/// because Kubernetes gives a volume to a pod through its group. On Windows, a file has the rights of its folder, and
/// these methods do nothing.</summary>
internal static partial class FileRights
{
    public const UnixFileMode OfGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
    public const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Adds rights to the umask, which applies to all files that this process and its children create.
    /// </summary>
    public static void HideNewFilesFrom(UnixFileMode rights)
    {
        if (!OperatingSystem.IsWindows())
        {
            // The only way to read the umask is to set it.
            int before = SetMask((int)(OfGroup | OfOthers));
            _ = SetMask(before | (int)rights);
        }
    }

    /// <summary>Takes the rights of others from the logs and checkpoints that Kafka or an older release has created in
    /// a log directory. Closing a log's directory hides all its files. The log directory itself and foreign files in it
    /// stay as they are, because it can be a mount point or a shared directory.</summary>
    /// <returns>The first error, or null.</returns>
    public static string? HideExisting(string directory)
    {
        string? failure = null;
        Try(() =>
        {
            foreach (string path in Directory.GetFileSystemEntries(directory).Where(IsOfNode))
            {
                Try(() => Hide(path));
            }
        });
        return failure;

        void Try(Action action)
        {
            try
            {
                action();
            }
            catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
            {
                // The node has deleted it meanwhile.
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                failure ??= error.Message;
            }
        }
    }

    private static void Hide(string path)
    {
        if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(path) is var mode && (mode & OfOthers) != 0)
        {
            File.SetUnixFileMode(path, mode & ~OfOthers);
        }
    }

    private static bool IsOfNode(string path)
    {
        string name = Path.GetFileName(path);
        string[] suffixes = [DirectoryNames.Deleted, DirectoryNames.Future, DirectoryNames.Stray];
        return DirectoryNames.TryParse(name, out _) || suffixes.Any(suffix => DirectoryNames.HasSuffix(name, suffix))
            || name == DirectoryNames.MetadataLog || name.StartsWith("kraftsharp-", StringComparison.Ordinal)
            || name.StartsWith("metadata_", StringComparison.Ordinal) // a metadata log that a recovery has set aside
            || name.EndsWith("checkpoint", StringComparison.Ordinal) || name == MetaProperties.FileName;
    }

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial int SetMask(int mask);
}
