using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Formatting;

/// <summary>Formats a node's directories: writes their ids and the bootstrap metadata.</summary>
public static class StorageFormatter
{
    /// <summary>Formats the unformatted directories and returns their paths.</summary>
    /// <exception cref="NodeConfigException">A directory belongs to another node or cluster, or the flags do not fit
    /// the configuration.</exception>
    public static IReadOnlyList<string> Format(IStorage storage, NodeConfig config, StorageFormat format)
    {
        format.Check(config);
        StorageLayout layout = new(storage, config);
        Check(layout, format);
        Prng random = new((ulong)Random.Shared.NextInt64());
        List<string> formatted = [];
        foreach (string directory in layout.Directories.Where(each => each.IsUnformatted).Select(each => each.Path))
        {
            Uuid ownId = random.NextUuid(), directoryId = ownId;
            storage.CreateDurably(directory);
            using IDisposable held = NodeStorage.LockDirectory(storage, directory);
            if (directory == layout.Metadata.Path)
            {
                // The other voters expect the directory id from --initial-controllers.
                directoryId = format.InitialControllers?.FirstOrDefault(voter => voter.Id == config.NodeId)?.DirectoryId
                    ?? directoryId;
                WriteBootstrap(storage, directory, directoryId, config, format);
            }

            new MetaProperties(format.ClusterId, config.NodeId, directoryId) { LogDirectoryId = ownId }
                .Write(storage, directory);
            formatted.Add(directory);
        }

        return formatted;
    }

    private static void Check(StorageLayout layout, StorageFormat format)
    {
        layout.Check();
        if (format.IsAutomatic && layout.Directories.Find(each => each.IsUnformatted && each.Logs.Any()) is { } used)
        {
            throw new NodeConfigException($"{used.Path} holds partitions such as {used.Logs.First()}, but no "
                + $"meta.properties. Restore that file, or run {layout.FormatCommand} with the cluster's id.");
        }

        if (layout.Directories.Find(each => each.Properties is not null) is { Properties: { } found } first
            && found.ClusterId != format.ClusterId)
        {
            throw new NodeConfigException(
                $"{first.Path} belongs to node {found.NodeId} of cluster {found.ClusterId} already, not to cluster "
                + $"{format.ClusterId}. Configure other directories, or run {layout.FormatCommand}.");
        }
    }

    private static void WriteBootstrap(
        IStorage storage, string directory, Uuid directoryId, NodeConfig config, StorageFormat format)
    {
        short kraftVersion = format.EffectiveKRaftVersion(config);
        if (config.IsController || kraftVersion > 0)
        {
            BootstrapFile.Write(
                storage, directory, format.Bootstrap, FirstVoters(directoryId, config, format), kraftVersion,
                TimeProvider.System);
        }
    }

    private static VoterSet? FirstVoters(Uuid directoryId, NodeConfig config, StorageFormat format)
    {
        const short Max = 1;
        string name = config.ControllerListenerNames[0];
        if (format.IsStandalone)
        {
            return new VoterSet([Voter.TryCreate(
                new ReplicaKey(config.NodeId, directoryId), config.VoterListeners, name, 0,
                Max)
                ?? throw new NodeConfigException($"listeners: there is none named {name}")]);
        }

        return format.InitialControllers is not { } voters ? null : new VoterSet(voters.Select(voter => new Voter(
            new ReplicaKey(voter.Id, voter.DirectoryId), new PeerEndpoint(voter.Id, voter.Host, voter.Port))
        {
            Listeners = [new VoterListener(name, voter.Host, voter.Port)],
            MaxKRaftVersion = Max,
        }));
    }
}
