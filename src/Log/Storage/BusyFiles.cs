namespace KRaftSharp.Log.Storage;

/// <summary>Access to files that another program has open: a virus scanner, the search indexer, or a running node.
/// </summary>
/// <remarks>Only Windows refuses to open, rename or delete a file for that reason.</remarks>
public static class BusyFiles
{
    internal const int MaxWaitMs = 5000;
    private const int MaxBackoffMs = 50;

    // Access denied, sharing violation, directory not empty, delete pending.
    private static readonly int[] HeldErrors = [5, 32, 145, 303];

    /// <summary>Renames a file, and replaces an existing target.</summary>
    public static void Replace(string from, string to) => Retry(() => File.Move(from, to, overwrite: true));

    public static void Delete(string path) => Retry(() => File.Delete(path));

    public static void DeleteTree(string folder) => Retry(() => Directory.Delete(folder, recursive: true));

    /// <summary>Runs a file operation. On Windows, repeats it for five seconds while the file is held.</summary>
    internal static void Retry(Action operation) => Retry(() =>
    {
        operation();
        return 0;
    });

    /// <inheritdoc cref="Retry(Action)"/>
    internal static T Retry<T>(Func<T> operation) =>
        OperatingSystem.IsWindows() ? Retry(operation, Thread.Sleep) : operation();

    /// <summary>Unlike <see cref="File.ReadAllBytes"/>, lets others write, rename and delete the file.</summary>
    public static byte[] ReadAllBytes(string path)
    {
        using FileStream file = Retry(
            () => new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0));
        byte[] bytes = file.Length <= Array.MaxLength
            ? new byte[file.Length]
            : throw new IOException("the file is larger than 2 GB");
        file.ReadExactly(bytes);
        return bytes;
    }

    internal static T Retry<T>(Func<T> operation, Action<int> sleep)
    {
        int waitedMs = 0;
        for (int backoffMs = 1; ; backoffMs = Math.Min(2 * backoffMs, MaxBackoffMs))
        {
            try
            {
                return operation();
            }
            catch (Exception error) when (waitedMs < MaxWaitMs && IsHeld(error))
            {
                sleep(backoffMs);
                waitedMs += backoffMs;
            }
        }
    }

    private static bool IsHeld(Exception error) =>
        DiskErrors.IsStorageError(error) && HeldErrors.Contains(error.HResult & 0xFFFF);
}
