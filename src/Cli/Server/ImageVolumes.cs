using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Server;

/// <summary>
/// The folders at which users of a container image mount their data. The default of <c>log.dirs</c> differs between
/// images, so after a switch of images a node could start empty beside its old data. A node therefore looks in these
/// folders before it formats itself.
/// </summary>
/// <param name="list">The value of <see cref="Variable"/>: paths separated by colons, or null outside an image.</param>
internal sealed class ImageVolumes(IStorage storage, string? list)
{
    public const string Variable = "KRAFTSHARP_VOLUMES";

    private IEnumerable<string> Present =>
        (list ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries).Where(storage.DirectoryExists);

    /// <summary>Checks a node whose directories are all new. Returns a warning, or null.</summary>
    /// <param name="mounts">Returns the system's mount points.</param>
    /// <exception cref="NodeConfigException">A volume has the data of this node.</exception>
    public string? Check(NodeConfig config, Func<string[]> mounts)
    {
        string target = string.Join(',', config.LogDirectories);
        if (Present.SelectMany(WithFolders).FirstOrDefault(folder => HoldsNode(folder, config.NodeId)) is { } found)
        {
            throw new NodeConfigException($"{found} has the data of node {config.NodeId}, but log.dirs is {target}, "
                + $"where it would start empty. Set KAFKA_LOG_DIRS={found}. To start empty, remove that volume.");
        }

        string[] points = Present.Any() ? mounts() : [];
        bool isKept = config.LogDirectories.Any(folder => points.Any(point => point is not ("/" or "/tmp")
            && $"{folder}/".StartsWith($"{point}/", StringComparison.Ordinal)));
        return !isKept && Present.FirstOrDefault(points.Contains) is { } unused
            ? $"The data in {target} ends with the container. To keep it in the volume, set KAFKA_LOG_DIRS={unused}."
            : null;
    }

    private IEnumerable<string> WithFolders(string volume)
    {
        try
        {
            return storage.ListDirectories(volume).Select(name => $"{volume}/{name}").Prepend(volume);
        }
        catch (StorageException)
        {
            return [volume];
        }
    }

    // Several nodes can share a volume, so compare the node id. A meta.properties that cannot be read counts as this
    // node's, because it may be.
    private bool HoldsNode(string folder, int nodeId)
    {
        try
        {
            return MetaProperties.Read(storage, folder)?.NodeId == nodeId;
        }
        catch (Exception error) when (error is FormatException or StorageException)
        {
            return File.Exists($"{folder}/{MetaProperties.FileName}");
        }
    }
}
