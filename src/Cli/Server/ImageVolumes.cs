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
/// <param name="mounted">The value of <see cref="MountedVariable"/>: those of the paths that lie on a mount which the
/// user has made, and not in an anonymous volume.</param>
internal sealed class ImageVolumes(IStorage storage, string? list, string? mounted)
{
    public const string Variable = "KRAFTSHARP_VOLUMES";
    public const string MountedVariable = "KRAFTSHARP_MOUNTED_VOLUMES";

    private readonly string[] _known = (list ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);
    private readonly string[] _mounted = (mounted ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Checks a node whose directories are all new.</summary>
    /// <param name="mounts">Returns the system's mount points.</param>
    /// <exception cref="NodeConfigException">A volume has the data of this node, or the new data would end with the
    /// container although it has a volume.</exception>
    public void Check(NodeConfig config, Func<string[]> mounts)
    {
        if (_known.Where(storage.DirectoryExists).SelectMany(WithFolders)
            .FirstOrDefault(folder => HoldsNode(folder, config.NodeId)) is { } found)
        {
            throw new NodeConfigException($"{found} has the data of node {config.NodeId}, but log.dirs is "
                + $"{string.Join(',', config.LogDirectories)}, where it would start empty. Set KAFKA_LOG_DIRS={found}. "
                + "To start empty, remove that volume.");
        }

        string[] points = _mounted.Length > 0 ? mounts() : [];
        if (Array.Find(_mounted, folder => IsKept(folder, points)) is { } volume
            && config.LogDirectories.Append(config.MetadataDirectory).FirstOrDefault(one => !IsKept(one, points))
                is { } lost)
        {
            string variable = config.LogDirectories.Contains(lost) ? "KAFKA_LOG_DIRS" : "KAFKA_METADATA_LOG_DIR";
            throw new NodeConfigException($"The data in {lost} would end with the container, because it is not in "
                + $"your volume. Set {variable}={volume}, or mount the volume at {lost}. If the data need not be kept, "
                + "remove the volume.");
        }
    }

    // A mount at /tmp is scratch space, which a container with a read-only root needs.
    private bool IsKept(string folder, string[] points)
    {
        string path = $"{(folder.StartsWith('/') ? folder : Path.GetFullPath(folder))}/";
        string? point = points.Where(one => path.StartsWith($"{one}/", StringComparison.Ordinal))
            .MaxBy(one => one.Length);
        return point is not (null or "/tmp") && (_mounted.Contains(point) || !_known.Contains(point));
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
