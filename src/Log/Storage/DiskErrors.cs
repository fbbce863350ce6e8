namespace KRaftSharp.Log.Storage;

/// <summary>Turns the platform's exceptions into <see cref="StorageException"/>.</summary>
internal static class DiskErrors
{
    // The codes for a full disk and an exceeded quota.
    private static readonly int[] UnixNoSpace = OperatingSystem.IsLinux() ? [28, 122] : [28, 69];
    private static readonly int[] NoSpace = OperatingSystem.IsWindows() ? [39, 112, 1295] : UnixNoSpace;

    // A read-only file system, which is also how systemd hides folders from a service.
    private static readonly int ReadOnly = OperatingSystem.IsWindows() ? 19 : 30;

    public static bool IsStorageError(Exception error) =>
        error is IOException and not StorageException or UnauthorizedAccessException;

    public static bool IsNoSpace(int code) => NoSpace.Contains(code);

    public static StorageException Translate(Exception error, string path) => new(KindOf(error), path, error);

    private static StorageErrorKind KindOf(Exception error) => error switch
    {
        FileNotFoundException or DirectoryNotFoundException => StorageErrorKind.NotFound,
        UnauthorizedAccessException => StorageErrorKind.AccessDenied,
        _ when (error.HResult & 0xFFFF) == ReadOnly => StorageErrorKind.AccessDenied,
        _ when IsNoSpace(error.HResult & 0xFFFF) => StorageErrorKind.NoSpace,
        _ => StorageErrorKind.Io,
    };
}
