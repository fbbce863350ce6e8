namespace KRaftSharp.Protocol.Properties;

/// <summary>Enforces the <c>allowed.paths</c> parameter of a config provider.</summary>
internal sealed class AllowedPaths
{
    private readonly IConfigSources _sources;
    private readonly List<string>? _roots;

    /// <exception cref="ConfigProviderException">A path is not absolute, or does not exist.</exception>
    public AllowedPaths(IReadOnlyDictionary<string, string> parameters, IConfigSources sources)
    {
        _sources = sources;
        if (parameters.GetValueOrDefault("allowed.paths") is { Length: > 0 } paths)
        {
            _roots = [.. paths.Split(',').Select(Root)];
        }
    }

    /// <summary>Returns the path to open, or null if access is not allowed.</summary>
    public string? Open(string path) => _roots switch
    {
        null => path,
        _ => _sources.RealPath(path) is { } real && _roots.Exists(root => IsWithin(real, root)) ? real : null,
    };

    private string Root(string path) => !Path.IsPathRooted(path)
        ? throw new ConfigProviderException($"Path {path} is not absolute")
        : _sources.RealPath(path) ?? throw new ConfigProviderException($"Path {path} does not exist");

    private static bool IsWithin(string path, string root) => path.StartsWith(root, StringComparison.Ordinal)
        && (path.Length == root.Length || Path.EndsInDirectorySeparator(root)
            || path[root.Length] == Path.DirectorySeparatorChar);
}
