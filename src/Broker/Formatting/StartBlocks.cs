using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Formatting;

/// <summary>Finds every reason for which a node would refuse to start on its directories. Such a reason is a block. It
/// changes and locks nothing, so an operator can check the directories of a node that still runs, also one of Apache
/// Kafka.</summary>
public static class StartBlocks
{
    /// <summary>Returns each block with its remedy.</summary>
    /// <exception cref="NodeConfigException">A meta.properties is invalid.</exception>
    public static IReadOnlyList<string> Find(IStorage storage, NodeConfig config)
    {
        StorageLayout layout = new(storage, config);
        List<string> blocks = InDirectories(layout, layout.Directories);
        try
        {
            if (layout.Metadata.HasMetadataLog)
            {
                blocks.AddRange(InMetadata(config, StoredImage.Read(storage, layout.Metadata.Path)));
            }
        }
        catch (Exception error) when (error is InvalidDataException or StorageException or InvariantViolationException)
        {
            blocks.Add($"The metadata in {layout.Metadata.Path} cannot be checked: {error.Message}. "
                + "If the node runs, try again. Otherwise see \"Corrupt metadata\" in docs/troubleshoot/disks.md.");
        }

        return blocks;
    }

    /// <summary>Returns the blocks in the contents of the directories, without reading the metadata log. A failed log
    /// directory is no block, because a node starts without it.</summary>
    /// <exception cref="NodeConfigException">A meta.properties is invalid.</exception>
    internal static List<string> InDirectories(IStorage storage, NodeConfig config)
    {
        StorageLayout layout = new(storage, config);
        return InDirectories(layout, [layout.Metadata]);
    }

    internal static IEnumerable<string> InMetadata(NodeConfig config, MetadataImage image)
    {
        List<string> blocks = [];
        if (image.Cluster.Brokers.Count > 0 && !image.Features.HasMetadataVersion)
        {
            blocks.Add("The cluster has no metadata.version. Upgrade it to Apache Kafka 3.3 or later, or mirror it.");
        }

        foreach ((string name, short level) in image.Features.FinalizedLevels)
        {
            VersionRange supported = KnownFeatures.All.FirstOrDefault(one => one.Name == name)?.Supported ?? default;
            if (!supported.Contains(level))
            {
                blocks.Add($"The cluster has {name}={level}, but this release supports {supported}. "
                    + "Change the level with kafka-features.sh, or mirror the cluster.");
            }
        }

        if (config.IsBroker)
        {
            return blocks.Concat(MetadataGuard.StartErrors(config, image));
        }

        return image.Features.NeedsZooKeeper ? blocks.Append(ZooKeeperRules.UnfinishedMigration) : blocks;
    }

    private static List<string> InDirectories(StorageLayout layout, List<StorageDirectory> needed) =>
    [
        .. layout.Errors(),
        .. needed.Select(static each => each.Failure?.Message).OfType<string>(),
        .. layout.Directories.Where(static each => each.IsUnformatted).Select(layout.UnformattedError),
    ];
}
