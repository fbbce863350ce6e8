using System.Text.RegularExpressions;
using KRaftSharp.Cli.Input;

namespace KRaftSharp.Cli.Dev;

/// <summary>Makes a cluster use the folder that it is in now. Its files have absolute paths, such as
/// <c>log.dirs</c>, so without this a copy of the folder would change the data of the original, and a renamed folder
/// would not start. A comment in each node's config says for which folder its paths were written.</summary>
internal static class FolderMove
{
    private const string Comment = "# The paths in this file follow a move of the cluster's directory, which is ";

    /// <summary>Returns the first line of a node's config.</summary>
    public static string Header(ClusterFolder folder) => $"{Comment}{folder.ConfigPath}\n";

    /// <summary>Replaces the paths into the cluster's former folder. Call it before a config is used.</summary>
    /// <exception cref="DevException">A config cannot name the new folder.</exception>
    public static void Follow(ClusterFolder folder)
    {
        foreach (NodeFiles node in folder.ListNodes())
        {
            string config = node.ReadConfig();
            if (FormerFolder(node, config) is not { } former || former == folder.ConfigPath
                || (!OperatingSystem.IsWindows() && UnixFiles.AreSame(former, folder.FullPath)))
            {
                continue;
            }

            // The node's config comes last, so that an interrupted command is completed by the next one.
            folder.RequireUsablePath();
            MoveSharedFiles(folder, former);
            string rest = Regex.Replace(config, $"^{Comment}.*\n", "", RegexOptions.Multiline);
            node.WriteConfig(Header(folder) + Moved(rest, former, folder));
        }
    }

    // A config of an older release has no comment. Its first log.dirs is the line that the release has written.
    private static string? FormerFolder(NodeFiles node, string config) =>
        Find(config, $"^{Comment}(.+?)\r?$")
        ?? (node.IsFormatted ? Find(config, $@"^log\.dirs=([^,\n]+)/{node.Id}(?:,|\r?$)") : null);

    private static string? Find(string text, string pattern) =>
        Regex.Match(text, pattern, RegexOptions.Multiline) is { Success: true } match ? match.Groups[1].Value : null;

    private static void MoveSharedFiles(ClusterFolder folder, string former)
    {
        if (PlanOptions.Load(folder) is { Lines: { } lines } options)
        {
            (options with { Lines = Moved(lines, former, folder) }).Save(folder);
        }

        foreach (string file in folder.Secure.IsSet ? Directory.GetFiles(folder.SecurityFolder) : [])
        {
            if (Path.GetExtension(file) is ".properties" or ".conf")
            {
                File.WriteAllText(file, Moved(TextFile.Read(file), former, folder));
            }
        }
    }

    // Replaces only whole paths: for /a/data, neither /a/data2 nor /mnt/a/data.
    private static string Moved(string text, string former, ClusterFolder folder) => Regex.Replace(
        text, $"""(?<=[=,:"\s]|file:///?){Regex.Escape(former)}(?=[/,"]|\s*$)""", _ => folder.ConfigPath,
        RegexOptions.Multiline);
}
