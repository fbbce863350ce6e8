using System.Globalization;
using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Handlers.Records;
using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Membership;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Space;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;

namespace KRaftSharp.Broker.Node;

/// <summary>The broker role of a <see cref="KafkaNode"/>. It creates and connects the logs, the replicas, the
/// coordinators and the request handlers, and starts and stops them in order.</summary>
internal sealed class BrokerRole
{
    private static readonly TimeSpan ForwardTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RepairTimeout = TimeSpan.FromSeconds(5);

    private readonly NodeCore _core;
    private readonly DirectoryPart _directories;
    private readonly LogManager _logs;
    private readonly ReplicaManager _replicas;
    private readonly CleanerPart _cleaner;
    private readonly GroupPart _groups;
    private readonly BrokerIdentity _identity;
    private readonly BrokerLifecycle _lifecycle;
    private readonly ControllerChannel _heartbeats;
    private readonly ControllerChannel _forwarding;
    private readonly ControllerChannel _replication;
    private readonly TransactionPart _transactions;
    private readonly SharePart _shares;
    private readonly TelemetryPart _telemetry;
    private readonly StallPart _stalls;
    private readonly ReplicaRepairs _repairs;
    private IReadOnlyList<IBrokerPart> _parts = [];

    public BrokerRole(NodeCore core, NodeStorage storage)
    {
        _core = core;
        NodeEnvironment environment = core.Environment;
        _heartbeats = core.NewControllerChannel("heartbeat");
        _forwarding = core.NewControllerChannel(ForwardingChannel.Purpose);
        _replication = core.NewControllerChannel("alter-partition");
        _directories = new DirectoryPart(core, storage);
        _logs = _directories.Logs;
        _identity = new BrokerIdentity(
            core.ClusterId, environment.Random.NextUuid(), _directories, _logs.CleanShutdownBrokerEpoch,
            NodeOptionsFactory.MaxPartitions(core.Config, environment.HeapLimitBytes))
        {
            History = () => core.Quorum.History,
        };
        _lifecycle = new BrokerLifecycle(
            core.Config, _identity, _heartbeats, environment.Time, core.Logger, core.Conditions,
            environment.OnFatalError);
        _replicas = new ReplicaManager(new ReplicaManagerServices
        {
            Options = NodeOptionsFactory.Replication(core.Config),
            Logs = _logs,
            Transport = environment.Transport,
            Controller = _replication.Send,
            Time = environment.Time,
            Random = environment.Random.Fork(),
            Logger = environment.Loggers.CreateLogger("kraftsharp.replication"),
            Conditions = core.Conditions,
            BrokerEpoch = () => _lifecycle.Epoch,
            TopicReplicaOptions = TopicOptionsOf,
            SpaceOf = path => (environment.Storage as GuardedStorage)?.Find(path),
            IsCordoned = _directories.IsCordoned,
            Offload = environment.Offload,
            Spread = environment.Spread,
            OffloadRead = environment.OffloadRead,
            FetcherCount = NodeOptionsFactory.Fetchers(core.Config, environment),
            MoveBytesPerSecond = _directories.MoveBytesPerSecond,
            OnStorageError = _directories.HandleError,
            OnFatalError = environment.OnFatalError,
        });
        _directories.Failed = _replicas.DirectoryFailed;
        _directories.Changed = _lifecycle.DirectoriesChanged;
        _cleaner = new CleanerPart(core, _directories, _replicas);
        Scans = new ScanPart(core, _logs, _replicas, _lifecycle.Unfenced);
        _groups = new GroupPart(core, _replicas);
        _transactions = new TransactionPart(core, _replicas, _groups.Coordinator);
        Forwarder forwarder = new(_forwarding, core.Loader, ForwardTimeout);
        Creator = new TopicCreator(
            _forwarding, forwarder, new TopicDefaults(core.Config, core.Peers), environment.Time, core.Conditions,
            core.Watching.Changes);
        _shares = new SharePart(core, _replicas, _groups.Coordinator, Creator);
        _telemetry = new TelemetryPart(core);
        _stalls = new StallPart(core, _replicas, () => Processor!.Pipelines);
        _repairs = new ReplicaRepairs(new RepairServices(
            _replicas, _logs, new BrokerRequests(core.Peers, "repair", RepairTimeout), _stalls.Monitor.WithdrawAsync,
            _directories.HandleError, Scans.Digests));
        Processor = new RequestProcessor(NewTable(forwarder), environment.Time, core.RequestLogger)
        {
            OnFatalError = environment.OnFatalError,
            ConnectionClosed = _shares.ConnectionClosed,
            Quotas = core.Quotas,
            MayActAsBroker = connection => core.Authorizer.MayActAsNode(connection.Principal, connection.ClientAddress),
            Spread = environment.Spread,
            NewWatcher = core.Watching.NewWatcher,
            LoginFailed = core.Watching.OnLoginFailed,
        };
    }

    public RequestProcessor Processor { get; }

    public ReplicaManager Replicas => _replicas;

    public BrokerServices Services => new(
        _replicas, _logs, _forwarding, _identity.IncarnationId, _core.Environment.Time, _directories.HandleError,
        _repairs.Services, Produce);

    public TopicCreator Creator { get; }

    public ScanPart Scans { get; }

    public LogManager Logs => _logs;

    public TelemetryPart Telemetry => _telemetry;

    public BrokerLifecycle Lifecycle => _lifecycle;

    /// <summary>The latency of log flushes.</summary>
    public LatencyHistogram Flushes => _directories.Flushes;

    public GroupCoordinator Groups => _groups.Coordinator;

    public long TransactionalIdCount => _transactions.Coordinator.Runtime.Count(static state => state.Known.Count);

    public bool IsLoadingCoordinators => _groups.IsLoading || _transactions.Coordinator.Runtime.IsLoading;

    private ProduceHandler Produce => field ??= new(_replicas, new TransactionalProduce(_transactions.Verifier));

    /// <summary>Adds the given parts to the broker's own, and sets the order in which all of them start. They stop in
    /// the reverse order.</summary>
    /// <exception cref="NodeConfigException">The config enables tiered storage, and no part supplies it.</exception>
    /// <param name="parts">The parts from the projects that reference this one, such as tiered storage and
    /// mirrors.</param>
    public void Adopt(IReadOnlyList<IBrokerPart> parts) =>
        _parts = _replicas.HasTier || !TieringOptions.IsEnabled(_core.Config)
            ? [Scans, _cleaner, .. parts, _directories, _transactions, _groups, _shares, _stalls]
            : throw new NodeConfigException("Tiered storage is enabled, but the node has no object store.");

    /// <summary>Completes when the broker is unfenced.</summary>
    public Task StartAsync(MetadataLoader loader)
    {
        // Replicas subscribe first, so they have applied every offset that the lifecycle reports to the controller.
        MetadataGuard guard = new(_core.Config, _replicas, _lifecycle.Abort);
        loader.Subscribe(new RegistrationGate(_core.Config.NodeId, _identity.IncarnationId, guard));
        foreach (IBrokerPart part in _parts)
        {
            part.Start(loader);
        }

        loader.Subscribe(_telemetry.Telemetry);
        loader.Subscribe(_lifecycle);
        _repairs.Start();
        _lifecycle.Start();
        return _lifecycle.Unfenced;
    }

    public bool IsRegisteredIn(MetadataImage image) =>
        image.Cluster.Broker(_core.Config.NodeId)?.IncarnationId == _identity.IncarnationId;

    public void ControllerChanged()
    {
        _heartbeats.ControllerChanged();
        _forwarding.ControllerChanged();
        _replication.ControllerChanged();
        _lifecycle.ControllerChanged();
    }

    /// <summary>Waits up to the timeout for the leadership handover, then closes the broker.</summary>
    public async Task ShutDownAsync(TimeSpan timeout)
    {
        if (_core.Config.GetBool("controlled.shutdown.enable"))
        {
            TaskCompletionSource late = new();
            await using ITimer timer = _core.Environment.Time.CreateTimer(
                _ => late.TrySetResult(), null, timeout, Timeout.InfiniteTimeSpan);
            await Task.WhenAny(_lifecycle.ShutDownAsync(), late.Task);
        }

        await _repairs.DisposeAsync();
        long epoch = _lifecycle.Epoch;
        _lifecycle.Dispose();
        Creator.Dispose();
        foreach (IBrokerPart part in _parts.Reverse())
        {
            await part.StopAsync();
        }

        // The remaining steps block while they flush files. The last await may have resumed inside a callback of a
        // Strand, which runs callbacks one at a time on a borrowed thread, and so must not block. With a real disk,
        // awaiting this empty action moves the method to a thread of the pool.
        await _core.Environment.Storage.RunFlushesAsync(static () => { });
        await _replicas.ShutdownAsync();
        _heartbeats.Dispose();
        _forwarding.Dispose();
        _replication.Dispose();
        await _logs.CleanShutdownAsync(epoch);
    }

    private HandlerTable NewTable(Forwarder forwarder)
    {
        BrokerApis apis = new(_core.NewApiServices(), _replicas, forwarder, Creator);
        apis.AddRecords(Produce, _core.Quotas);
        DynamicVariables variables = new(_core.Config, _core.Environment.NewConfigSources);
        apis.AddCluster(_core.Environment.CheckStores, variables, () => _core.Loader.Applied);
        apis.AddLogDirectories(_logs, _core.Environment.Storage, _directories.IsCordoned);
        apis.AddTelemetry(_telemetry.Telemetry);
        _groups.AddTo(apis, _shares.ClearGroupAsync);
        _shares.AddTo(apis);
        _transactions.AddTo(apis);
        apis.AddOwnMessages(_stalls.Monitor);
        _core.OwnHandlers.Serve(
            ListenerKind.Broker, OwnMessages.AcceptLoss,
            (request, _) => Task.FromResult<AcceptLossResultData?>(_repairs.Respond(request)));
        return apis.Table;
    }

    /// <summary>Resolves a topic's configs. Precedence: topic, this broker's dynamic values, cluster-wide defaults,
    /// static config.</summary>
    private TopicReplicaOptions TopicOptionsOf(
        IReadOnlyDictionary<string, string> topic, IReadOnlyDictionary<string, string> ownBroker,
        IReadOnlyDictionary<string, string> allBrokers)
    {
        const string MinInsync = "min.insync.replicas";
        Dictionary<string, string> broker = new(_core.Config.Properties, StringComparer.Ordinal);
        foreach ((string key, string value) in allBrokers.Concat(ownBroker))
        {
            broker[key] = value;
        }

        string minInsync = topic.GetValueOrDefault(MinInsync) ?? broker.GetValueOrDefault(MinInsync) ?? "1";
        return new TopicReplicaOptions(
            TopicConfigs.ToLogOptions(topic, broker),
            int.Parse(
                ConfigValue.Normalize(TopicConfigs.All[MinInsync], minInsync)!, CultureInfo.InvariantCulture))
        {
            HasLeaderOnlyAcks = TopicConfigs.HasLeaderOnlyAcks(topic, broker),
        };
    }
}
