using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Broker.Security;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Faults;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Stores;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Server.Hosting;

/// <summary>A node with real files, sockets and time.</summary>
/// <remarks>The constructor checks the config, binds the ports, and creates the <see cref="KafkaNode"/>, which reads
/// its disks. Nothing is sent or accepted before <see cref="StartAsync"/>. See "The path of a start" in
/// docs/internals/design.md.</remarks>
public sealed class KafkaServer : IAsyncDisposable
{
    private readonly List<SocketListener> _listeners = [];
    private readonly ListenerSockets _sockets = new();
    private readonly StartMonitor _monitor;
    private readonly ILogger _logger;
    private readonly AdminPart _admin;
    private readonly ServerServices _services;
    private readonly NodeStore? _store;
    private DynamicLimits? _limits;

    /// <param name="onFatalError">Called at most once, with a fatal error.</param>
    /// <exception cref="NodeConfigException">An address cannot be bound, or the storage does not match the
    /// config.</exception>
    public KafkaServer(NodeConfig config, ILoggerFactory loggers, Action<Exception> onFatalError)
        : this(config, loggers, onFatalError, levels: null, ServerServices.None)
    {
    }

    /// <param name="levels">The run-time levels of <paramref name="loggers"/>, if they can be changed.</param>
    internal KafkaServer(
        NodeConfig config, ILoggerFactory loggers, Action<Exception> onFatalError, LogLevels? levels,
        ServerServices services)
    {
        _services = services;
        _logger = loggers.CreateLogger("kraftsharp.server");
        ConditionBoard conditions = ConditionLog.NewBoard(services.Time, loggers.CreateLogger(ConditionLog.Category));
        MetadataImage remembered = RememberedMetadata.Read(services.Storage, config);
        CheckedConfig valid = new(
            config, remembered, services, _logger, conditions,
            warning => HostingLogMessages.ConfigWarning(_logger, warning));
        Security = valid.Security;
        ITransport transport = NewTransport(config, Security.ToBrokers, loggers);
        _monitor = new StartMonitor(config, NewTransport(config, Security.ToControllers, loggers), _logger)
        {
            LoginProvider = Security.LoginProvider,
            HasJoinedBefore = remembered.Provenance.EndOffset > 0,
        };
        _store = valid.Store is null ? null : OpenStore(config, valid.Store, loggers);
        NodeEnvironment environment = NewEnvironment(config, transport, loggers) with
        {
            Conditions = conditions,
            OnFatalError = onFatalError,
            LogLevels = levels ?? new LogLevels(),
        };
        try
        {
            Ports = _sockets.Bind(config.Listeners);
            ListenerSockets.CheckHttpAddresses(config);
            Node = new KafkaNode(environment, config.WithBoundPorts(Ports), PartsOf(config));
        }
        catch
        {
            _sockets.Dispose();
            _store?.Dispose();
            throw;
        }

        // The node needed the security and the monitor for its connections. Now they can read its metadata.
        valid.LoginImage = () => Node.Authorizer.LoginImage;
        Security.CheckPrincipalsWith(Node.Authorizer.MayActAsNodeSomewhere);
        (_monitor.Image, _monitor.Quorum) = (() => Node.Image, Node.Quorum);
        Logins = new UserLogins(Node, Security, valid.Admin, services.Time, _logger);
        _admin = new AdminPart(valid.Admin, Node, loggers, _listeners, Logins)
        {
            NextStart = services.ReadConfig is { } read ? new(Node, Security, read, NewTrial(), services) : null,
            Store = _store?.MonitorFor(Node),
            Stores = services.Stores,
            Faults = services.Faults,
        };
    }

    public KafkaNode Node { get; }

    /// <summary>True if listeners on 127.0.0.1 also serve ::1, which some clients choose for localhost.</summary>
    internal bool UsesBothLoopbacks { get; init; }

    internal NodeSecurity Security { get; }

    internal UserLogins Logins { get; }

    /// <summary>The bound port of each listener. Useful when the config has port 0.</summary>
    public IReadOnlyDictionary<string, int> Ports { get; }

    /// <summary>The URLs of the admin HTTP endpoint. Empty if it is not configured.</summary>
    public IReadOnlyList<string> AdminAddresses => _admin.Addresses;

    /// <summary>Opens the listeners and joins the cluster. Completes when the node serves.</summary>
    /// <exception cref="NodeConfigException">An address cannot be bound, or the node cannot join.</exception>
    public async Task StartAsync()
    {
        // Controllers and brokers have limits of their own, as if they were two processes.
        Dictionary<ListenerKind, ListenerServices> services = Node.Listeners.Select(static listener => listener.Kind)
            .Distinct().ToDictionary(static kind => kind, ServicesOf);
        _limits = new(
            Node.Config, [.. services.Values.Select(static one => one.Quota)], Node.Conditions, _services.Time);
        Security.Start();
        await _limits.ApplyFileAsync();
        await _monitor.CheckVoterIsAbsentAsync();
        await (_store?.StartAsync() ?? Task.CompletedTask);
        await (Node.Part<TieringPart>()?.CheckStoreAsync() ?? Task.CompletedTask);
        foreach (NodeListener listener in Node.Listeners)
        {
            SocketListener socket = Listen(listener, services[listener.Kind]);
            _listeners.Add(socket);
            listener.Processor.Intercept = _services.Intercept;
            socket.Start();
        }

        Node.Subscribe(_limits);
        Node.Subscribe(Security.Renewal);
        Node.Subscribe(new DynamicConfigWarnings(Node.Config, _logger));
        Node.Subscribe(new RevokedConnections(Node, Security, _listeners, _services.Time, _logger));
        NodeLogins logins = new(Node, _listeners, Logins, _logger);
        foreach (ListenerKind kind in Enum.GetValues<ListenerKind>())
        {
            Node.OwnHandlers.Serve(
                kind, OwnMessages.UserLogins, async (user, context) => await logins.EndAsync(user, context.Principal));
        }

        _admin.Start();
        await _monitor.WaitAsync(Node.StartAsync(), _services.Time);
        _admin.OnJoined();
    }

    /// <summary>Controlled shutdown; the listeners serve until leadership has been handed over.</summary>
    public async ValueTask DisposeAsync()
    {
        _monitor.Stop();
        await Node.ShutdownAsync();
        await CloseSocketsAsync();
    }

    /// <summary>Closes all sockets as a process exit would. Does not stop the node.</summary>
    internal async Task CloseSocketsAsync()
    {
        Security.Dispose();
        _limits?.Dispose();
        foreach (SocketListener listener in _listeners)
        {
            await listener.DisposeAsync();
        }

        _sockets.Dispose();
        _store?.Dispose();
        await _admin.DisposeAsync();
    }

    private NodeEnvironment NewEnvironment(NodeConfig config, ITransport transport, ILoggerFactory loggers) =>
        new(_services.Storage, transport, _services.Time, new Prng((ulong)Random.Shared.NextInt64()), loggers)
        {
            ControllerTransport = _monitor,
            PulseTime = _services.Time == TimeProvider.System ? new DedicatedTimers() : _services.Time,
            GcPauseMs = new GcPauses().NextMs,
            HeapLimitBytes = BytePool.HeapLimitBytes,
            Cores = Environment.ProcessorCount,
            HashSecret = NewSecret(),
            CheckStores = Security.Renewal.Check,
            NewConfigSources = static () => new LimitedSources(),
            ForEach = new Workers(config.GetInt("num.recovery.threads.per.data.dir")).ForEach,
            ForEachDirectory = new Workers(int.MaxValue).ForEach,
            Offload = NodeScheduler.RunInPool,
            OffloadRead = new ReadThreads().Run,
        };

    private ITransport NewTransport(NodeConfig config, IPeerSecurity? security, ILoggerFactory loggers)
    {
        ILogger logger = loggers.CreateLogger("kraftsharp.transport");
        ITransport transport = _services.Transport(
            new SocketTransport(ClientTraffic.IdOf(config.NodeId), _services.Time, logger)
            {
                Security = security,
                SetupTimeouts = new(
                    config.GetLong("socket.connection.setup.timeout.ms"),
                    config.GetLong("socket.connection.setup.timeout.max.ms")),
            });
        return _services.IsCut is { } isCut ? new CutTransport(transport, isCut, _services.Time) : transport;
    }

    private TrialLogin NewTrial() =>
        new(Node, (next, security) => NewTransport(next, security, NullLoggerFactory.Instance));

    private PartFactory[] PartsOf(NodeConfig config) => NodeParts.With(
        AdminPart.LoginsOf(config).SourcesOn(_services.Time, _services.Transport), _store?.Store, _store?.Layout);

    private NodeStore OpenStore(NodeConfig config, StoreConfig store, ILoggerFactory loggers) => new(
        config, store,
        new StoreServices(
            (address, createsFolder) => _services.Objects(
                address is null ? _services.DefaultStore! : _services.Stores.Open(address, createsFolder)),
            _services.Storage, _services.Time, loggers.CreateLogger("kraftsharp.store")));

    private SocketListener Listen(NodeListener listener, ListenerServices services)
    {
        Socket socket = _sockets.Listen(listener.Name, services.Limits.Backlog);
        IPEndPoint local = (IPEndPoint)socket.LocalEndPoint!;
        BrokerLogMessages.Listening(_logger, listener.Name, local.Address, local.Port);
        return new SocketListener(listener, socket, services, Security.Of(listener.Name))
        {
            SecondSocket = UsesBothLoopbacks ? _sockets.TryListenOnIpv6Loopback(local, services.Limits.Backlog) : null,
        };
    }

    private ListenerServices ServicesOf(ListenerKind kind)
    {
        NodeConfig config = Node.Config;
        bool isAlone = Node.Listeners.Count(listener => listener.Kind == kind) < 2;
        string? brokers = kind == ListenerKind.Broker && !isAlone ? config.InterBrokerListener : null;
        ListenerLimits limits = LimitsOf(config);
        return new ListenerServices(
            limits, new RequestMemory(kind, _services.Time, limits.QueuedMaxRequestBytes),
            new ConnectionQuota(new ConnectionRates(NodeOptionsFactory.ClientWindows(config), brokers), brokers)
            {
                // Only the connections of broker listeners are limited by the disk's need for file descriptors.
                // Controller listeners are exempt, so that clients cannot shut out the connections of the quorum.
                Disk = kind == ListenerKind.Broker ? _services.Storage as DiskStorage : null,
            },
            _services.Time, _logger)
        {
            Conditions = Node.Conditions,
            WrapStream = _services.Connection,
            Scheduler = NodeScheduler.Create(
                _services.Time, () => Node.Image.Topics.ById.Values.Sum(static topic => 1 + topic.Partitions.Count)),
        };
    }

    private static ListenerLimits LimitsOf(NodeConfig config) => new()
    {
        RequestMaxBytes = config.GetInt("socket.request.max.bytes"),
        IdleMs = config.GetLong("connections.max.idle.ms"),
        QueuedMaxRequests = config.GetInt("queued.max.requests"),
        QueuedMaxRequestBytes = config.GetLong("queued.max.request.bytes"),
        Backlog = config.GetInt("socket.listen.backlog.size"),
        SendBufferBytes = BufferBytes(config, "socket.send.buffer.bytes"),
        ReceiveBufferBytes = BufferBytes(config, "socket.receive.buffer.bytes"),
    };

    // Unless the operator has set a size, the operating system chooses it. Kafka's default of 100 KiB would limit a
    // connection to that much in each round trip.
    private static int? BufferBytes(NodeConfig config, string key) =>
        config.IsSet(key) && config.GetInt(key) is > 0 and int bytes ? bytes : null;

    private static Uuid NewSecret()
    {
        byte[] secret = Guid.NewGuid().ToByteArray(); // as secure as RandomNumberGenerator, which would load OpenSSL
        return new Uuid(BitConverter.ToInt64(secret, 0), BitConverter.ToInt64(secret, sizeof(long)));
    }
}
