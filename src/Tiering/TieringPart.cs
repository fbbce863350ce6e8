using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Tiering.Catalog;
using KRaftSharp.Tiering.Ownership;
using KRaftSharp.Tiering.Reading;
using KRaftSharp.Tiering.Status;
using KRaftSharp.Tiering.Tasks;

namespace KRaftSharp.Tiering;

/// <summary>Assembles the tiered storage of a broker that has remote.log.storage.system.enable.</summary>
internal sealed class TieringPart : IBrokerPart
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stopping = new();
    private readonly BrokerServices _broker;
    private readonly RemoteCatalog _catalog;
    private readonly TierServices _services;
    private readonly PrefixClaim _claim;
    private readonly OwnerFile _ownerFile;
    private readonly StoreGate _gate;
    private readonly DeletionProofs _proofs;
    private readonly RemoteReads _reads;
    private TierManager? _manager;

    private TieringPart(NodeCore core, BrokerServices broker, IObjectStore store, LayoutOptions layout)
    {
        _broker = broker;
        NodeEnvironment environment = core.Environment;
        _catalog = NewCatalog(core, broker);
        MetadataBarrier barrier = new(
            broker.Controller, core.Loader, broker.Clock, core.Config.GetInt("controller.quorum.fetch.timeout.ms"));
        TierServices open = new()
        {
            BrokerId = core.Config.NodeId,
            ClusterId = core.ClusterId,
            Objects = store,
            KeyPrefix = layout.KeyPrefix,
            Segments = new SegmentStore(store, layout),
            Own = new OwnObjects(store, layout.KeyPrefix),
            Configs = new EffectiveConfigs(core.Config.Properties, core.Config.NodeId),
            Catalog = _catalog,
            Options = TieringOptions.Track(
                core.Config, () => core.Loader.Current.Configs,
                UploadMemory.MaxSegments(environment.HeapLimitBytes, layout)),
            Image = () => core.Loader.Current,
            CurrentImageAsync = barrier.PassAsync,
            Brokers = new BrokerRequests(core.Peers, "tiering", LookupTimeout),
            Stats = new TierStats(),
            Time = broker.Clock,
            Random = environment.Random.Fork(),
            Logger = environment.Loggers.CreateLogger("kraftsharp.tiering"),
            Conditions = core.Conditions,
            Offload = environment.Offload ?? (static work => work()),
            OnStorageError = broker.OnStorageError,
            OnFatalError = environment.OnFatalError,
            Stopping = _stopping.Token,
        };
        _claim = new PrefixClaim(open);
        _ownerFile = new OwnerFile(
            environment.Storage, core.Config.MetadataDirectory, $"{store.Name} {open.KeyPrefix}");
        _gate = new StoreGate(store, _claim, NewTenure(open));
        _services = open with
        {
            Objects = _gate,
            Segments = new SegmentStore(_gate, layout),
            Own = new OwnObjects(_gate, layout.KeyPrefix),
        };
        _proofs = new DeletionProofs(_services, _gate);
        core.Loader.TopicRemoved += _proofs.OnTopicRemoved;
        _reads = new RemoteReads(open.Segments, _catalog, open.Options, Stats, broker.Clock, core.Conditions);
        broker.Replicas.UseTier(_reads, new TieredFollowers(open));
        core.OwnHandlers.Amend(ListenerKind.Broker, OwnMessages.Tiers, AddSizes);
        core.OwnHandlers.Amend(ListenerKind.Broker, OwnMessages.TierIncarnation, AddIncarnation);
    }

    public TierStats Stats => _services.Stats;

    /// <inheritdoc cref="RemoteCatalog.SegmentCount"/>
    public long SegmentCount => _catalog.SegmentCount;

    /// <param name="store">Null on a node that has none. Its owner disposes it.</param>
    /// <param name="layout">The names and the form of the objects in the store.</param>
    public static PartFactory With(IObjectStore? store, LayoutOptions? layout = null) => node =>
        store is not null && node.Broker is { } broker && TieringOptions.IsEnabled(node.Core.Config)
            ? new TieringPart(node.Core, broker, store, layout ?? new())
            : null;

    /// <summary>Refuses to start with a store that another cluster has claimed. A store that is down or slow is checked
    /// later, before its first use.</summary>
    /// <exception cref="NodeConfigException">Another cluster has claimed the store.</exception>
    public async Task CheckStoreAsync()
    {
        try
        {
            await _claim.CheckAtStartAsync().WaitAsync(StartTimeout, _services.Time);
        }
        catch (Exception error) when (error is ObjectStoreException or TimeoutException)
        {
            // The node starts anyway. TierManager checks the store in each round, and reports a failure that lasts.
        }
    }

    public void Start(MetadataLoader loader)
    {
        _manager = new TierManager(_services, _broker.Replicas, _gate, _proofs);
        loader.Subscribe(new RegistrationGate(_services.BrokerId, _broker.IncarnationId, _catalog));
        _manager.Start();
    }

    /// <summary>Ends all work without waiting for the store.</summary>
    public Task StopAsync()
    {
        _stopping.Cancel();
        _manager?.Dispose();
        _reads.Dispose();
        return Task.WhenAll(_catalog.StopAsync(), _ownerFile.CloseAsync());
    }

    private static RemoteCatalog NewCatalog(NodeCore core, BrokerServices broker) => new(new CatalogServices
    {
        BrokerId = core.Config.NodeId,
        Options = CatalogOptions.From(core.Config),
        Peers = core.Peers,
        Storage = core.Environment.Storage,
        Directory = core.Config.MetadataDirectory,
        Time = broker.Clock,
        Logger = core.Environment.Loggers.CreateLogger("kraftsharp.tiering"),
        Conditions = core.Conditions,
        OnFatalError = core.Environment.OnFatalError,
    });

    private StoreTenure NewTenure(TierServices open)
    {
        StoreComparison comparison = new(
            open.Objects, open.KeyPrefix, _catalog, partition => !DeletedTopics.IsGone(partition, open.Image()),
            open.Stopping);
        return new StoreTenure(new TenureServices
        {
            Place = _claim.Place,
            Tokens = new OwnerTokens(open.Objects, open.Own),
            File = _ownerFile,
            Progress = new CatalogProgress(() => _catalog.Progress, () => _catalog.CatchUpAllAsync(open.Stopping)),
            LacksAllCopiesAsync = comparison.LacksAllCopiesAsync,
            FindDifferenceAsync = comparison.FindDifferenceAsync,
            Membership = () => Membership.In(open.Image(), open.BrokerId, _broker.IncarnationId),
            IntervalMs = () => open.Options().TaskIntervalMs,
            Conditions = open.Conditions,
            Stopping = open.Stopping,
        });
    }

    private void AddIncarnation(IApiMessage describeLogDirs, IApiMessage response) =>
        response.UnknownTags = OwnMessages.TierIncarnation.Response.ToFields($"{_broker.IncarnationId}");

    private void AddSizes(IApiMessage describeLogDirs, IApiMessage response)
    {
        if (OwnMessages.Tiers.Read(describeLogDirs.UnknownTags) is { } name)
        {
            response.UnknownTags = OwnMessages.Tiers.Response.ToFields([.. Stats.Partitions()
                .Where(one => one.IsListed && (name == OwnRequests.AllTopics || name == one.Partition.Topic))
                .Select(SizesOf)]);
        }
    }

    private TierSizes SizesOf(PartitionTier tier) => new(
        tier.Partition.Topic, tier.Partition.Partition, _broker.Logs.Get(tier.Partition)?.SizeBytes ?? 0,
        tier.RemoteBytes, tier.TotalBytes, tier.CopyLagBytes, tier.Error ?? Stats.Blocked);
}
