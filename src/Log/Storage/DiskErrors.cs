using System.Runtime.InteropServices;

namespace KRaftSharp.Log.Storage;

/// <summary>Turns the platform's exceptions into <see cref="StorageException"/>.</summary>
internal static partial class DiskErrors
{
    // The codes for a full disk and an exceeded quota.
    private static readonly int[] UnixNoSpace = OperatingSystem.IsLinux() ? [28, 122] : [28, 69];
    private static readonly int[] NoSpace = OperatingSystem.IsWindows() ? [39, 112, 1295] : UnixNoSpace;

    // A read-only file system, which is also how systemd hides folders from a service.
    private static readonly int ReadOnly = OperatingSystem.IsWindows() ? 19 : 30;

    public static bool IsStorageError(Exception error) =>
        error is IOException and not StorageException or UnauthorizedAccessException;

    public static bool IsNoSpace(int code) => NoSpace.Contains(code);

    public static StorageException Translate(Exception error, string path) => new(KindOf(error), path, error)
    {
        Remedy = FileStatus.IsSupported && KindOf(error) == StorageErrorKind.AccessDenied
            ? RemedyFor(error, path, EffectiveUser())
            : null,
    };

    /// <summary>Words what would give a user access to a path.</summary>
    internal static string? RemedyFor(Exception error, string path, uint user)
    {
        if (error is not UnauthorizedAccessException)
        {
            return "Mount a writable volume there. Under systemd, add the directory to ReadWritePaths= with "
                + "'systemctl edit'. If it was writable before, check the disk.";
        }

        for (string? near = Path.GetFullPath(path); near is not null; near = Path.GetDirectoryName(near))
        {
            if (FileStatus.OwnerOf(near) is not { } owner)
            {
                continue;
            }

            string other = owner == 0 ? "" : $", or run as the owner (user: \"{owner}\" in Compose)";
            return $"This process runs as user {user}, and {near} belongs to user {owner}. " + (owner == user
                ? $"Check the owner of the files in it ('chown -R {user} DIR'), their mode and their SELinux label."
                : $"Give user {user} the data directory ('chown -R {user} DIR', or fsGroup in Kubernetes){other}.");
        }

        return null;
    }

    private static StorageErrorKind KindOf(Exception error) => error switch
    {
        FileNotFoundException or DirectoryNotFoundException => StorageErrorKind.NotFound,
        UnauthorizedAccessException => StorageErrorKind.AccessDenied,
        _ when (error.HResult & 0xFFFF) == ReadOnly => StorageErrorKind.AccessDenied,
        _ when IsNoSpace(error.HResult & 0xFFFF) => StorageErrorKind.NoSpace,
        _ => StorageErrorKind.Io,
    };

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint EffectiveUser();
}
