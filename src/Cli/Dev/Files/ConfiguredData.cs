using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Cli.Dev;

/// <summary>The data that a config puts beside the nodes' own folders: a remote store, and further log directories.
/// </summary>
internal sealed class ConfiguredData(string folder, string clusterId)
{
    private static readonly EnumerationOptions WithoutLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Deletes only what is inside the cluster's folder and carries the cluster's id.</summary>
    public void Delete(IReadOnlyDictionary<string, string> config)
    {
        foreach (string path in $"{config.GetValueOrDefault("log.dirs")},{config.GetValueOrDefault("metadata.log.dir")}"
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (Path.GetRelativePath(folder, path) != "." && IsOwn(path, "meta.properties"))
            {
                BusyFiles.DeleteTree(path);
            }
        }

        string prefix = new PluginKeys(config).Text("key.prefix") ?? "";
        if (StoreOf(config) is { Kind: StoreKind.Folder } store && IsOwn(store.Root, prefix + OwnObjects.ClusterId))
        {
            DeleteObjects(store.Root, store.Root, prefix);
        }
    }

    private static StoreAddress? StoreOf(IReadOnlyDictionary<string, string> config)
    {
        try
        {
            return config.GetValueOrDefault(OwnConfigs.RemoteStorageUrl) is { Length: > 0 } url
                ? StoreAddress.Parse(url.Trim())
                : PluginAddress.PlaceOf(new PluginKeys(config));
        }
        catch (Exception error) when (error is FormatException or NodeConfigException)
        {
            return null; // No node has started with it.
        }
    }

    // Deletes only the objects of tiered storage, because the store's folder can also hold other files, such as a
    // backup.
    private static void DeleteObjects(string root, string directory, string prefix)
    {
        Array.ForEach(Directory.GetDirectories(directory, "*", WithoutLinks), one => DeleteObjects(root, one, prefix));
        foreach (string file in Directory.GetFiles(directory))
        {
            string key = Path.GetRelativePath(root, file).Replace(Path.DirectorySeparatorChar, '/');
            if (key.StartsWith(prefix + OwnObjects.Folder, StringComparison.Ordinal)
                || ObjectNames.TryParse(key, prefix, out _))
            {
                BusyFiles.Delete(file);
            }
        }

        if (!Directory.EnumerateFileSystemEntries(directory).Any())
        {
            BusyFiles.DeleteTree(directory);
        }
    }

    private bool IsOwn(string directory, string idFile) =>
        clusterId.Length > 0 && IsInside(new DirectoryInfo(directory)) && Path.Join(directory, idFile) is var file
        && File.Exists(file) && File.ReadAllText(file).Contains(clusterId, StringComparison.Ordinal);

    private bool IsInside(DirectoryInfo? directory) => directory is not null
        && (Path.GetRelativePath(folder, directory.FullName) == "."
            || (directory.LinkTarget is null && IsInside(directory.Parent)));
}
