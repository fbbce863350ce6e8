using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Broker.Tiering;
using KRaftSharp.Broker.Tiering.Catalog;
using KRaftSharp.Broker.Tiering.Reading;
using KRaftSharp.Broker.Tiering.Status;
using KRaftSharp.Broker.Tiering.Tasks;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Node;

/// <summary>Assembles the tiered storage of a broker that has remote.log.storage.system.enable.</summary>
internal sealed class TieringPart
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stopping = new();
    private readonly RemoteCatalog _catalog;
    private readonly TierServices _services;
    private readonly PrefixClaim _claim;
    private readonly DeletionProofs _proofs;
    private readonly RemoteReads _reads;
    private TierManager? _manager;

    /// <exception cref="NodeConfigException">The environment has no store.</exception>
    public TieringPart(NodeCore core, ControllerChannel controller, Action<Exception> onStorageError)
    {
        NodeEnvironment environment = core.Environment;
        IObjectStore store = environment.ObjectStore
            ?? throw new NodeConfigException("Tiered storage is enabled, but the node has no store.");
        _catalog = CatalogPart.Create(core);
        MetadataBarrier barrier = new(
            controller, core.Loader, environment.Time, core.Config.GetInt("controller.quorum.fetch.timeout.ms"));
        _services = new TierServices
        {
            BrokerId = core.Config.NodeId,
            ClusterId = core.ClusterId,
            Objects = store,
            KeyPrefix = environment.Layout.KeyPrefix,
            Segments = new SegmentStore(store, environment.Layout),
            Own = new OwnObjects(store, environment.Layout.KeyPrefix),
            Configs = new EffectiveConfigs(core.Config.Properties, core.Config.NodeId),
            Catalog = _catalog,
            Options = TieringOptions.Track(core.Config, () => core.Loader.Current.Configs),
            Image = () => core.Loader.Current,
            CurrentImageAsync = barrier.PassAsync,
            Brokers = new BrokerRequests(core.Peers, "tiering", LookupTimeout),
            Stats = new TierStats(),
            Time = environment.Time,
            Random = environment.Random.Fork(),
            Logger = environment.Loggers.CreateLogger("kraftsharp.tiering"),
            Offload = environment.Offload ?? (static work => work()),
            OnStorageError = onStorageError,
            OnFatalError = environment.OnFatalError,
            Stopping = _stopping.Token,
        };
        _claim = new PrefixClaim(_services);
        _proofs = new DeletionProofs(_services, _claim);
        core.Loader.TopicRemoved += _proofs.OnTopicRemoved;
        _reads = new RemoteReads(
            _services.Segments, _catalog, _services.Options, Stats, environment.Time, _services.Logger);
        Followers = new TieredFollowers(_services);
    }

    public TierStats Stats => _services.Stats;

    public ITieredFollowers Followers { get; }

    /// <summary>Refuses another cluster's store. One that is down or slow is checked later, before its first use.
    /// </summary>
    /// <exception cref="NodeConfigException">Another cluster has claimed the store.</exception>
    public async Task CheckStoreAsync()
    {
        try
        {
            await _claim.CheckAtStartAsync().WaitAsync(StartTimeout, _services.Time);
        }
        catch (Exception error) when (error is ObjectStoreException or TimeoutException)
        {
            // The rounds report it.
        }
    }

    public void Start(MetadataLoader loader, ReplicaManager replicas, Uuid incarnationId)
    {
        replicas.ReadRemoteWith(_reads);
        _manager = new TierManager(_services, replicas, _claim, _proofs);
        loader.Subscribe(new RegistrationGate(_services.BrokerId, incarnationId, _catalog));
        _manager.Start();
    }

    /// <summary>Ends all work without waiting for the store.</summary>
    public Task StopAsync()
    {
        _stopping.Cancel();
        _manager?.Dispose();
        _reads.Dispose();
        return _catalog.StopAsync();
    }
}
