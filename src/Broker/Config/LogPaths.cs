using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>Compares the paths of log directories, however they are spelled. A node reports absolute paths even if
/// log.dirs has relative ones, and operators copy those into cordoned.log.dirs.</summary>
internal static class LogPaths
{
    public static string Normalize(string path) =>
        Path.GetFullPath(path.Length == 0 ? "." : path).Replace('\\', '/').TrimEnd('/');

    /// <summary>Returns the entry of log.dirs that a path names, or null.</summary>
    public static string? Find(NodeConfig config, string path) => path.Length == 0 || path.Contains('\0')
        ? null
        : config.LogDirectories.FirstOrDefault(one => Normalize(one) == Normalize(path));

    /// <summary>Returns the directories in a value of cordoned.log.dirs that the node does not have.</summary>
    public static string[] UnknownIn(NodeConfig config, string? cordoned) =>
        [.. ConfigValue.ParseList(cordoned ?? "")
            .Where(path => path != BalanceConfigs.AllDirs && Find(config, path) is null)];

    /// <summary>Removes directories from a value of cordoned.log.dirs.</summary>
    public static string Without(string cordoned, string[] paths) =>
        string.Join(',', ConfigValue.ParseList(cordoned).Where(path => !paths.Contains(path)));
}
