using System.Buffers;
using System.Text;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The paths of objects in a folder. A path is its key, except that a part which is too long for a file
/// system is spread over several folders.</summary>
internal static class FolderKeys
{
    /// <summary>The end of the name of a file that is being written.</summary>
    public const string Partial = ".partial";

    // A topic's name and id can have 272 characters together, and file systems allow 255.
    private const int MaxFolderName = 255;
    private const int MaxFileName = MaxFolderName - RandomLength - 8;
    private const int RandomLength = 17;
    private const int PieceLength = 200;
    private const string Continued = "%%/";

    private static readonly SearchValues<char> Forbidden =
        SearchValues.Create(OperatingSystem.IsWindows() ? "\0\\:*?\"<>|" : "\0\\");

    /// <summary>Tests that a key leads to a file in the folder, and that no other key leads there.</summary>
    public static bool IsValid(string key) => !key.AsSpan().ContainsAny(Forbidden)
        && !key.Contains(Continued, StringComparison.Ordinal) && !IsPartial(key)
        && Array.TrueForAll(key.Split('/'), part =>
            part is not ("" or "." or "..") && !(OperatingSystem.IsWindows() && part[^1] is '.' or ' '));

    /// <summary>Returns the relative path of a valid key.</summary>
    public static string PathOf(string key)
    {
        StringBuilder path = new();
        string[] parts = key.Split('/');
        for (int i = 0; i < parts.Length; i++)
        {
            bool isLast = i == parts.Length - 1;
            ReadOnlySpan<char> rest = parts[i];
            for (; rest.Length > (isLast ? MaxFileName : MaxFolderName); rest = rest[PieceLength..])
            {
                path.Append(rest[..PieceLength]).Append(Continued);
            }

            path.Append(rest).Append(isLast ? "" : "/");
        }

        return path.ToString();
    }

    /// <summary>Returns the key of a relative path. For a folder, which ends in a slash, it returns the prefix.
    /// </summary>
    public static string KeyOf(string path) => path.Replace(Continued, "", StringComparison.Ordinal);

    /// <summary>Returns the folder of a relative path with its slash, or an empty text.</summary>
    public static string FolderOf(string path) => path[..(path.AsSpan().TrimEnd('/').LastIndexOf('/') + 1)];

    public static string PartialOf(string path, ulong random) => $"{path}.{random:x16}{Partial}";

    public static bool IsPartial(string path) => path.EndsWith(Partial, StringComparison.Ordinal);

    /// <summary>Returns the path that a partial file was to get, or null for any other file.</summary>
    public static string? TargetOf(string path) =>
        IsPartial(path) && path.Length - Partial.Length - RandomLength is > 0 and var end && path[end] == '.'
            ? path[..end]
            : null;
}
