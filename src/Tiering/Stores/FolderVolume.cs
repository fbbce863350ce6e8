namespace KRaftSharp.Tiering.Stores;

/// <summary>The volume on which the system expects a store's folder. While it is not mounted, its mount point is an
/// empty folder on the local disk, which takes every write. Thread-safe.</summary>
/// <param name="expectedTable">The path of the table of volumes, in the format of fstab.</param>
/// <param name="mountedTable">The path of the table of those that are mounted.</param>
internal sealed class FolderVolume(string folder, string expectedTable, string mountedTable)
{
    private readonly string? _expected = MountPointOf(folder, expectedTable);

    /// <summary>Returns the reason not to use the folder, or null.</summary>
    public string? Check() =>
        _expected is not (null or "/") && MountPointOf(folder, mountedTable)?.Length < _expected.Length && IsBare()
            ? $"{expectedTable} lists the volume {_expected}, which is not mounted"
            : null;

    /// <summary>Returns the longest mount point above a folder, or null if the system has no such table.</summary>
    private static string? MountPointOf(string folder, string table)
    {
        try
        {
            IEnumerable<string> points =
                from line in File.Exists(table) ? File.ReadAllLines(table) : []
                let fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                where fields is [[not '#', ..], ['/', ..], ..]
                let point = fields[1].Replace(@"\040", " ", StringComparison.Ordinal).TrimEnd('/')
                where $"{folder}/".StartsWith($"{point}/", StringComparison.Ordinal)
                select point.Length == 0 ? "/" : point;
            return points.MaxBy(point => point.Length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // True if the folder is missing or empty, and no link leads to it. A folder with files is in use, whatever an
    // outdated line of the table says. Behind a link, the tables would name the volume by another path.
    private bool IsBare()
    {
        try
        {
            for (DirectoryInfo? above = new(folder); above is not null; above = above.Parent)
            {
                if (above.LinkTarget is not null)
                {
                    return false;
                }
            }

            return !Directory.Exists(folder) || !Directory.EnumerateFileSystemEntries(folder).Any();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }
}
