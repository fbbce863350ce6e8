using KRaftSharp.Cli.Input;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Finds and reads the files of <c>apply</c>, as kubectl does: a file, the files of a folder, or the standard
/// input.</summary>
internal static class ManifestFiles
{
    public const string StandardInput = "-";

    private const int MaxInputBytes = 32 * 1024 * 1024;

    /// <summary>Returns the name and the text of each file.</summary>
    /// <exception cref="ArgumentException">A folder has no such file.</exception>
    public static async Task<List<(string Name, string Text)>> ReadAsync(
        ToolContext context, IEnumerable<string> paths, bool isRecursive, CancellationToken cancellation)
    {
        List<(string, string)> files = [];
        foreach (string path in paths.SelectMany(path => Expand(context, path, isRecursive))
            .DistinctBy(path => path == StandardInput ? path : Path.GetFullPath(path)))
        {
            files.Add(path == StandardInput
                ? ("standard input", await ReadInputAsync(context, cancellation))
                : (path, TextFile.Read(path)));
        }

        return files;
    }

    private static string[] Expand(ToolContext context, string path, bool isRecursive)
    {
        if (path == StandardInput || !Directory.Exists(path))
        {
            return [path];
        }

        string[] files = [.. FilesIn(path, isRecursive)];
        Usage.RejectIf(
            files.Length == 0,
            $"the directory {path} has no .yaml, .yml or .json file"
            + (isRecursive ? "" : "; -R reads its subdirectories"));

        // Warn of skipped directories, because apply can remove the ACLs and quotas that only their files list.
        foreach (string folder in isRecursive ? [] : Visible(Directory.GetDirectories(path)))
        {
            context.Warn($"warning: skipped the directory {folder}; -R reads it too");
        }

        return files;
    }

    // Links to directories are rejected, because they can lead in a circle.
    private static IEnumerable<string> FilesIn(string folder, bool isRecursive) =>
    [
        .. Visible(Directory.GetFiles(folder))
            .Where(file => Path.GetExtension(file).ToLowerInvariant() is ".yaml" or ".yml" or ".json"),
        .. Visible(isRecursive ? Directory.GetDirectories(folder) : []).SelectMany(
            inner => new DirectoryInfo(inner).LinkTarget is null
                ? FilesIn(inner, isRecursive)
                : throw new ArgumentException($"{inner} is a link to a directory; name it with a -f of its own")),
    ];

    // Skips names that start with a dot. Git, editors and Kubernetes keep their own files under such names.
    private static IEnumerable<string> Visible(string[] paths) =>
        paths.Where(path => !Path.GetFileName(path).StartsWith('.')).Order(StringComparer.Ordinal);

    private static async Task<string> ReadInputAsync(ToolContext context, CancellationToken cancellation)
    {
        if (context.Configuration.IsInputTerminal)
        {
            context.Warn("reading from the terminal; end with Ctrl+D");
        }

        using MemoryStream bytes = new();
        byte[] chunk = new byte[64 * 1024];

        // A read from a terminal does not end when it is cancelled, so only the wait for it is cancelled.
        while (await context.Configuration.InputStream.ReadAsync(chunk, cancellation).AsTask().WaitAsync(cancellation)
            is > 0 and int read)
        {
            await bytes.WriteAsync(chunk.AsMemory(0, read), cancellation);
            if (bytes.Length > MaxInputBytes)
            {
                throw new InvalidDataException($"the standard input is larger than {MaxInputBytes >> 20} MiB");
            }
        }

        return TextFile.Decode(bytes.ToArray(), "the standard input");
    }
}
