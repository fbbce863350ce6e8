using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Broker.Formatting;

/// <summary>The directories of a node, locked against other nodes and Apache Kafka.</summary>
/// <remarks>Say an operator removes a disk from log.dirs by mistake. The node would start, and its replicas there would
/// be empty. So each directory has a manifest that lists all directories of the node with data, and a start without one
/// of them is refused. <see cref="StorageLayout"/> has this check and the others.</remarks>
public sealed class NodeStorage : IDisposable
{
    private readonly IStorage _storage;
    private readonly StorageLayout _layout;
    private readonly List<IDisposable> _locks = [];

    private NodeStorage(IStorage storage, NodeConfig config)
    {
        _storage = storage;
        _layout = new StorageLayout(storage, config);
    }

    /// <summary>The ids in the metadata directory.</summary>
    public MetaProperties Properties => _layout.Metadata.Properties!;

    /// <summary>log.dirs without repeated entries.</summary>
    public IReadOnlyList<string> LogDirectories => [.. _layout.LogDirectories.Select(static each => each.Path)];

    /// <summary>The metadata directory, spelled as in <see cref="LogDirectories"/> if it is one of them.</summary>
    public string MetadataDirectory => _layout.Metadata.Path;

    /// <summary>The directories that could not be read, locked or written.</summary>
    public IReadOnlyDictionary<string, StorageException> Failures => _layout.Directories
        .Where(static each => each.Failure is not null)
        .ToDictionary(static each => each.Path, static each => each.Failure!);

    /// <summary>Checks the directories against the configuration and locks them, before any file is changed.</summary>
    /// <exception cref="NodeConfigException">They do not match, or another process uses one.</exception>
    /// <exception cref="StorageException">The metadata directory has failed.</exception>
    public static NodeStorage Open(IStorage storage, NodeConfig config, Prng random)
    {
        NodeStorage node = new(storage, config);
        StorageLayout layout = node._layout;
        layout.Check();
        if (layout.Directories.Find(static each => each.IsUnformatted) is { } unformatted)
        {
            throw new NodeConfigException(layout.UnformattedError(unformatted));
        }

        node.LockAll();
        node.ForEachUsable(each =>
        {
            if (each.Id.IsZero) // formatted by Kafka before 3.7 (KIP-858)
            {
                each.Properties = each.Properties! with { DirectoryId = random.NextUuid() };
                each.Properties.Write(storage, each.Path);
            }
        });
        node.WriteManifest(each => (config.IsBroker && layout.LogDirectories.Contains(each))
            || (config.IsController && each == layout.Metadata) || layout.HoldsData(each));
        return node;
    }

    /// <summary>Locks the formatted directories without checking them, for a command that repairs them.</summary>
    /// <exception cref="NodeConfigException">Another process uses one.</exception>
    public static NodeStorage Lock(IStorage storage, NodeConfig config)
    {
        NodeStorage node = new(storage, config);
        node.LockAll();
        return node;
    }

    /// <summary>Reads the bootstrap records that formatting wrote for the first controller.</summary>
    public static IReadOnlyList<VersionedRecord> ReadBootstrap(IStorage storage, string directory) =>
        BootstrapFile.Read(storage, directory) ?? Bootstrap.LatestProduction;

    /// <summary>Returns the folder name of any partition on this node, or null.</summary>
    public string? FindPartition() => _layout.LogDirectories.SelectMany(static each => each.Logs).FirstOrDefault();

    /// <summary>Removes a directory that held data from the manifests, so that the node can start without it. Returns
    /// false if no missing directory has this path.</summary>
    public bool Forget(string path)
    {
        List<Uuid> ids = [.. _layout.Absent.Where(entry => entry.Value == LogPaths.Normalize(path))
            .Select(static entry => entry.Key)];
        ids.ForEach(id => ForEachUsable(each => DirectoryManifest.Remove(_storage, each.Path, id)));
        return ids.Count > 0;
    }

    /// <summary>Records which directories are empty now and may leave the configuration, then unlocks.</summary>
    public void Close()
    {
        WriteManifest(each =>
            new StorageDirectory(_storage, each.Path) is var now && (now.Id != each.Id || _layout.HoldsData(now)));
        Dispose();
    }

    public void Dispose()
    {
        _locks.ForEach(static held => held.Dispose());
        _locks.Clear();
    }

    internal static IDisposable LockDirectory(IStorage storage, string path)
    {
        try
        {
            return storage.LockDirectory(path);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Locked)
        {
            throw new NodeConfigException(
                $"{path} is locked: a KRaftSharp or Apache Kafka node in another process is using it. Stop that node "
                + $"and wait until it has exited; 'fuser -v {path}/.lock' names the process.", error);
        }
    }

    private void LockAll() => ForEachUsable(each => _locks.Add(LockDirectory(_storage, each.Path)));

    private void WriteManifest(Func<StorageDirectory, bool> holdsData)
    {
        if (_locks.Count > 0 && (_layout.Directories.Count > 1 || _layout.Known.Count > 0))
        {
            Dictionary<Uuid, string> paths = _layout.Directories.Where(each => !each.Id.IsZero && holdsData(each))
                .Select(static each => KeyValuePair.Create(each.Id, each.FullPath))
                .Concat(_layout.Absent.Where(entry => _layout.At(entry.Value)?.Failure is not null)).ToDictionary();
            ForEachUsable(each => DirectoryManifest.Write(_storage, each.Path, paths));
        }
    }

    private void ForEachUsable(Action<StorageDirectory> action)
    {
        foreach (StorageDirectory each in _layout.Directories.Where(
            static each => each is { Failure: null, Properties: not null }))
        {
            try
            {
                action(each);
            }
            catch (StorageException error) when (each != _layout.Metadata)
            {
                each.Failure = error;
            }
            catch
            {
                Dispose();
                throw;
            }
        }
    }
}
