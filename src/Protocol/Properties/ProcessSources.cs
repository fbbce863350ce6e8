namespace KRaftSharp.Protocol.Properties;

/// <summary>The environment and the files that this process sees.</summary>
public sealed class ProcessSources : IConfigSources
{
    // The same limit as in Linux.
    private const int MaxLinks = 40;

    public static ProcessSources Instance { get; } = new();

    public string? Variable(string name) => Environment.GetEnvironmentVariable(name);

    public bool IsFile(string path) => File.Exists(path);

    public string? RealPath(string path) => RealPath(path, MaxLinks);

    public string ReadText(string path) => File.ReadAllText(path);

    // Kubernetes secrets have links in the middle of the path, and .NET resolves only the last component.
    private static string? RealPath(string path, int links)
    {
        string full = Path.GetFullPath(path);
        string real = Path.GetPathRoot(full)!;
        foreach (string part in full[real.Length..].Split(
            Path.DirectorySeparatorChar, StringSplitOptions.RemoveEmptyEntries))
        {
            string next = Path.Combine(real, part);
            FileSystemInfo info = Directory.Exists(next) ? new DirectoryInfo(next) : new FileInfo(next);
            if (!info.Exists)
            {
                return null;
            }

            string? target = info.ResolveLinkTarget(returnFinalTarget: false)?.FullName;
            string? followed = target switch
            {
                null => next,
                _ => links > 0 ? RealPath(target, links - 1) : null,
            };
            if (followed is null)
            {
                return null;
            }

            real = followed;
        }

        return real;
    }
}
