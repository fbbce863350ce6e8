using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Clocks;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Liveness;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Quotas;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Broker.Watching;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver;
using KRaftSharp.Quorum.Raft.Driver.Context;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Node;

/// <summary>One Kafka node: a controller, a broker or both. Used by the server and by the simulator alike.</summary>
/// <remarks>
/// <para>Every node has a replica of the metadata log (<see cref="RaftDriver"/>), and a <see cref="MetadataLoader"/>
/// that turns its committed records into images. A controller adds the <see cref="ControllerRole"/>, which decides the
/// changes. A broker adds the <see cref="BrokerRole"/>, which follows the images and serves clients. Disk, network,
/// time and chance come from the <see cref="NodeEnvironment"/>, so the simulator runs the same code as a server.</para>
/// <para>A start has three steps. The constructor reads the disk and sends nothing. The caller opens the
/// <see cref="Listeners"/>. <see cref="StartAsync"/> then joins the quorum and registers the broker. See "The path of a
/// start" in docs/internals/design.md.</para>
/// </remarks>
public sealed class KafkaNode
{
    private const string EarlyListeners = "early.start.listeners";

    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    private readonly NodeCore _core;
    private readonly ControllerRole? _controller;
    private readonly BrokerRole? _broker;
    private readonly IBrokerPart[] _parts;
    private readonly NodeStorage _storage;
    private readonly SpacePart _space;
    private readonly ControllerChannel _userChannel;
    private readonly SilenceDetector? _silence;
    private readonly ClockCheck? _clocks;

    /// <exception cref="NodeConfigException">The storage is unformatted or belongs to another node or
    /// cluster.</exception>
    /// <exception cref="StorageException">The storage cannot be read, or another process holds it.</exception>
    internal KafkaNode(NodeEnvironment environment, NodeConfig config, IReadOnlyList<PartFactory> parts)
    {
        ILogger logger = environment.Loggers.CreateLogger("kraftsharp.node");
        ConditionBoard conditions = environment.Conditions
            ?? ConditionLog.NewBoard(environment.Time, environment.Loggers.CreateLogger(ConditionLog.Category));
        _space = new SpacePart(environment, config, conditions);
        environment = environment with { Storage = _space.Storage };
        _storage = NodeStorage.Open(environment.Storage, config, environment.Random);
        MetaProperties properties = _storage.Properties;
        RaftTraffic = new CountingTransport(environment.ControllerTransport);
        RaftDriver quorum = new(
            NodeOptionsFactory.Raft(config, properties) with { FindPartition = _storage.FindPartition },
            environment.Storage, _storage.MetadataDirectory, RaftTraffic, environment.Time, environment.Random.Fork(),
            environment.Loggers.CreateLogger("kraftsharp.raft"), environment.Offload)
        {
            Faulted = environment.OnFatalError,
            Conditions = conditions,
        };
        MetadataLoader loader = new(
            NodeOptionsFactory.Loader(config), quorum, NewStrand(mayFlush: true), environment.Time,
            environment.Loggers.CreateLogger("kraftsharp.metadata"))
        {
            Resolve = new VariableResolver(config, new(config, environment.NewConfigSources), conditions).Resolve,
        };
        RaftStats = quorum.Stats;
        Authorizer authorizer = new(
            AuthorizerOptions.From(config), () => loader.Current, IsCurrent,
            environment.Loggers.CreateLogger(Authorizer.LoggerName));
        _core = new NodeCore(environment, config, properties.ClusterId, quorum, loader, logger, authorizer, conditions);
        _userChannel = _core.NewControllerChannel("user-requests");
        UserRequests = new UserRequests(_core.NewApiServices(), _userChannel, _core.Loader);
        _silence = SilenceConfig.TimeoutMs(config) is { } timeoutMs ? NewSilenceDetector(timeoutMs, quorum) : null;
        _clocks = config.GetInt(OwnConfigs.MaxClockSkew) is > 0 and int maxSkewMs ? NewClockCheck(maxSkewMs) : null;
        Watch = NewPeerWatch();
        TimeProvider time = _clocks?.Clock ?? environment.Time;
        if (config.IsController)
        {
            _controller = new ControllerRole(_core, _silence, new QuorumController(
                NodeOptionsFactory.Controller(
                    config, _core.Names, properties.ClusterId,
                    NodeStorage.ReadBootstrap(environment.Storage, _storage.MetadataDirectory)),
                quorum, environment.Transport, NewStrand(), time, environment.Random.Fork(),
                environment.Loggers.CreateLogger("kraftsharp.controller"), conditions)
            {
                OnLoss = _core.Watching.OnLoss,
            });
        }

        if (config.IsBroker)
        {
            _broker = new BrokerRole(
                _core with { Environment = _core.TrackedEnvironment with { Time = time } }, _storage);
            _broker.Lifecycle.Announce = _silence is null ? null : _silence.Announce;
        }

        PartServices services = new(_core, _userChannel, _broker?.Services, this);
        _parts = [.. parts.Select(create => create(services)).OfType<IBrokerPart>()];
        _broker?.Adopt(_parts);
        Listeners = [.. config.Listeners.Select(ServedBy)];

        // Applying committed records can be slow and must not block the quorum.
        Strand NewStrand(bool mayFlush = false) =>
            new() { OnFatalError = environment.OnFatalError, Dispatcher = environment.Offload, MayFlush = mayFlush };
    }

    public NodeConfig Config => _core.Config;

    public string ClusterId => _core.ClusterId;

    /// <summary>True once <see cref="StartAsync"/> has completed. Any thread.</summary>
    public bool HasStarted { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The listeners to open before <see cref="StartAsync"/>.</summary>
    public IReadOnlyList<NodeListener> Listeners { get; }

    internal Authorizer Authorizer => _core.Authorizer;

    internal ConditionBoard Conditions => _core.Conditions;

    internal StorableNames Names => _core.Names;

    internal NodeWatch Watching => _core.Watching;

    internal RebalanceCounts Rebalances => _core.Rebalances;

    internal UserRequests UserRequests { get; }

    internal BrokerConnections Peers => _core.Peers;

    internal PeerWatch Watch { get; }

    internal NodeEnvironment Environment => _core.Environment;

    /// <summary>Null on a node that is only a broker.</summary>
    internal ControllerRole? Controller => _controller;

    /// <summary>Null on a dedicated controller.</summary>
    internal GroupCoordinator? Groups => _broker?.Groups;

    internal long TransactionalIdCount => _broker?.TransactionalIdCount ?? 0;

    internal ControllerChannel ToController => _userChannel;

    internal OwnHandlers OwnHandlers => _core.OwnHandlers;

    /// <inheritdoc cref="ClockCheck.Wrong"/>
    internal IReadOnlyList<WrongClock> WrongClocks => _clocks?.Wrong ?? [];

    public IQuorum Quorum => _core.Quorum;

    /// <summary>This node's Raft latencies and rates. Any thread.</summary>
    public RaftStats RaftStats { get; }

    /// <summary>The Raft requests that this node sends.</summary>
    internal CountingTransport RaftTraffic { get; }

    /// <summary>Kafka's number for the broker's state. Null on a dedicated controller.</summary>
    internal int? BrokerState => _broker?.Lifecycle.State;

    /// <summary>This node's current metadata image. Any thread.</summary>
    public MetadataImage Image => _core.Loader.Current;

    /// <inheritdoc cref="MetadataLoader.Applied"/>
    internal Task ImageApplied => _core.Loader.Applied;

    /// <inheritdoc cref="MetadataLoader.WaitForOffsetAsync"/>
    internal Task WaitForOffsetAsync(long end, TimeSpan limit) => _core.Loader.WaitForOffsetAsync(end, limit);

    /// <summary>Subscribes to each new <see cref="Image"/>. Any thread.</summary>
    public void Subscribe(IMetadataSubscriber subscriber) => _core.Loader.Subscribe(subscriber);

    /// <summary>The broker's replicas. Null on a dedicated controller.</summary>
    public ReplicaManager? Replicas => _broker?.Replicas;

    /// <summary>The metrics pushed by clients. Null on a dedicated controller.</summary>
    internal TelemetryPart? Telemetry => _broker?.Telemetry;

    /// <summary>The state of the scans for damage. Null on a dedicated controller.</summary>
    internal ScanStatus? Scan => _broker?.Scans.Status;

    internal ClientQuotas Quotas => _core.Quotas;

    /// <summary>The request statistics of all listeners. Any thread.</summary>
    public IEnumerable<RequestStats> RequestStats => Network.Requests.RequestStats.Merge(
        new[] { _broker?.Processor, _controller?.Processor }
            .OfType<RequestProcessor>()
            .SelectMany(processor => processor.Table.Entries)
            .SelectMany(entry => entry.Stats));

    /// <summary>True while a group or transaction coordinator on this node is loading its log. Any thread.</summary>
    public bool IsLoadingCoordinators => _broker?.IsLoadingCoordinators ?? false;

    /// <summary>The latency of log flushes. Null on a dedicated controller.</summary>
    public LatencyHistogram? Flushes => _broker?.Flushes;

    /// <summary>The current state of each log directory. Empty on a dedicated controller.</summary>
    internal IEnumerable<DiskState> Disks =>
        _broker?.Logs.Directories.Select(
            one => DiskState.Of(one, _broker.Logs, _broker.Replicas, _core.Environment.Storage)) ?? [];

    /// <summary>The state of the metadata directory.</summary>
    internal DiskState? MetadataDisk =>
        DiskState.Of(StorageDirectory.Absolute(Config.MetadataDirectory), _core.Environment.Storage);

    /// <summary>True while an operator keeps this broker fenced. Any thread.</summary>
    public bool IsOperatorFenced => _broker?.Lifecycle.IsOperatorFenced ?? false;

    /// <summary>Sets or clears the operator's fence. A fenced broker continues to replicate.</summary>
    public void SetOperatorFence(bool isFenced) => _broker?.Lifecycle.SetOperatorFence(isFenced);

    /// <summary>Returns null if the node has no such part.</summary>
    internal T? Part<T>() where T : class, IBrokerPart => _parts.OfType<T>().FirstOrDefault();

    /// <summary>Completes when the quorum has a leader and this node's broker (if it is one) is unfenced.</summary>
    public async Task StartAsync()
    {
        _space.Start(_storage.Failures.Keys);
        TaskCompletionSource hasLeader = new();
        _core.Quorum.Register(_core.Loader);
        _core.Quorum.Register(new LeaderWatcher(leader =>
        {
            ControllerChanged();
            Watching.OnLeader(leader);
            if (leader.LeaderId is not null)
            {
                hasLeader.TrySetResult();
            }
        }));
        _core.Loader.Subscribe(Authorizer);
        _core.Loader.Subscribe(Peers);
        _core.Loader.Subscribe(Quotas);

        // The watch subscribes before the broker, so that it asks the other nodes for their time before the broker has
        // partitions. Retention needs a clock that they confirm.
        _core.Loader.Subscribe(Watch);
        _controller?.Start(_core.Loader);
        Task unfenced = _broker?.StartAsync(_core.Loader) ?? Task.CompletedTask;
        await _core.Quorum.StartAsync();
        _silence?.Start();
        if (_core.Quorum.Leader.LeaderId is null)
        {
            await hasLeader.Task;
        }

        await unfenced;
        HasStarted = true;
    }

    /// <summary>Performs a controlled shutdown: hands over leadership, writes checkpoints and closes the storage. No
    /// disk access follows.</summary>
    public async Task ShutdownAsync()
    {
        if (_broker is not null)
        {
            await _broker.ShutDownAsync(ShutdownTimeout);
        }

        Peers.Close();
        _userChannel.Dispose();
        _silence?.Dispose();
        Watch.Dispose();
        _controller?.Shutdown();
        await _core.Quorum.ShutdownAsync();
        _space.Dispose();
        _storage.Close();
    }

    /// <summary>True if the image has a record that was written after this node started, and so all earlier ones. The
    /// loader's first image can be an old snapshot, with ACLs that have been removed since.</summary>
    private bool IsCurrent(MetadataImage image) =>
        _broker?.IsRegisteredIn(image) == true || _controller?.IsRegisteredIn(image) == true
        || (_controller?.Controller.IsActive == true && image.Provenance.Epoch == Quorum.Leader.Epoch);

    private void ControllerChanged()
    {
        _userChannel.ControllerChanged();
        _controller?.ControllerChanged();
        _broker?.ControllerChanged();
    }

    private ClockCheck NewClockCheck(int maxSkewMs)
    {
        ClockCheck check = new(Config.NodeId, maxSkewMs, Environment.Time, Conditions);
        check.Serve(OwnHandlers);
        return check;
    }

    private PeerWatch NewPeerWatch() =>
        new(new PeerNodes(Config, Environment.ControllerTransport, Environment.Transport), Quorum, Environment.Time)
        {
            Changed = _clocks is null ? null : _clocks.OnChanged,
            Polled = () =>
            {
                _clocks?.OnPolled();
                Watching.Events.Tick();
            },
        };

    private SilenceDetector NewSilenceDetector(int timeoutMs, RaftDriver quorum)
    {
        NodeEnvironment environment = _core.TrackedEnvironment;
        LivenessServices services = new(
            quorum, environment.ControllerTransport, environment.PulseTime, _core.Logger,
            () => _broker?.Lifecycle.Epoch ?? -1, environment.GcPauseMs, environment.Offload ?? (work => work()),
            node =>
            {
                _controller?.Controller.OnSilent(node);
                quorum.OnSilent(node);
            })
        {
            OnRunning = nodes =>
            {
                _controller?.Controller.OnRunning(nodes);
                quorum.OnRunning(nodes);
            },
            OnContact = (contactMs, silenceMs) => Replicas?.RenewLease(contactMs, silenceMs),
            OnLeader = leader =>
            {
                if (quorum.IsBusy && _core.Controllers.Report(leader))
                {
                    (environment.Offload ?? (work => work()))(ControllerChanged);
                }
            },
        };
        return new SilenceDetector(timeoutMs, ClusterId, services, environment.OnFatalError);
    }

    private NodeListener ServedBy(ListenerAddress listener)
    {
        bool isController = Config.IsControllerListener(listener.Name);
        bool isEarly = !Config.IsSet(EarlyListeners) || Config.GetList(EarlyListeners).Contains(listener.Name);
        Task controllerReady = isEarly ? Task.CompletedTask : Authorizer.Loaded;
        return new NodeListener(
            listener.Name, listener.Host, listener.Port, isController ? ListenerKind.Controller : ListenerKind.Broker,
            isController ? _controller!.Processor : _broker!.Processor,
            isController ? controllerReady : _broker!.Lifecycle.MayServe);
    }
}
