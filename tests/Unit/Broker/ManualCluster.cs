using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker;

/// <summary>A controller (node 0) and three brokers (nodes 1 to 3, in rack-1 to rack-3) on the test's thread.</summary>
/// <remarks>The nodes are real; disks, network and clock are in memory. Time passes only in <see cref="Advance"/> and
/// <see cref="AdvanceUntil"/>, so "no response yet" is a fact and not a race.</remarks>
internal sealed class ManualCluster : SynchronizationContext, KRaftSharp.Client.ISimulatedContext
{
    public const string GaveUp = "The condition did not become true in simulated time";

    private const int StepMs = 10;
    private const int MaxWaitMs = 120_000;

    private readonly ManualTime _time = new();
    private readonly Queue<Action> _work = new();
    private readonly Dictionary<(int Node, bool IsMetadata), List<Action>> _pausedFollowers = [];
    private readonly Action<Action>? _offload;
    private readonly Func<IApiMessage, short, IApiMessage?>? _asKafka34;
    private readonly int _cores;
    private long _connections;
    private Exception? _fault;

    /// <param name="configs">Lines of server.properties for all nodes. <c>2:key=value</c> is for node 2.</param>
    public ManualCluster(params string[] configs)
        : this(NullLoggerFactory.Instance, configs)
    {
    }

    /// <param name="offload">Receives the work that a server would pass to the thread pool.</param>
    /// <param name="asKafka34">Gives the cluster the versions of Kafka 3.4, and sees each request between nodes.
    /// </param>
    public ManualCluster(
        ILoggerFactory loggers, string[] configs, Action<Action>? offload = null,
        Func<IApiMessage, short, IApiMessage?>? asKafka34 = null, int cores = 1, bool hasStrictTimers = false)
    {
        _time.IsStrict = hasStrictTimers;
        _cores = cores;
        _asKafka34 = asKafka34;
        _offload = offload;
        Store = new MemoryStore(_time);
        Task[] starts = [];
        Run(() =>
        {
            Nodes.AddRange(Enumerable.Range(0, Disks.Count).Select(id => CreateNode(id, configs, loggers)));
            starts = [.. Nodes.Select(node => node.StartAsync())];
        });
        AdvanceUntil(() => starts.All(start => start.IsCompleted) || starts.Any(start => start.IsFaulted));
        Array.Find(starts, start => start.IsFaulted)?.GetAwaiter().GetResult();
    }

    public List<KafkaNode> Nodes { get; } = [];

    /// <summary>The file system of each node.</summary>
    public List<MemoryStorage> Disks { get; } = [new(), new(), new(), new()];

    /// <summary>The objects of the nodes that have tiered storage.</summary>
    public MemoryStore Store { get; }

    public StoreFaults StoreFaults { get; } = new();

    /// <summary>Tells the keys that a node does not find in the store.</summary>
    public Func<int, string, bool>? IsHidden { get; set; }

    public TimeProvider Time => _time;

    public long FiredTimers => _time.FiredCount;

    /// <summary>The error of each node's wall clock.</summary>
    public TimeSpan[] ClockErrors { get; } = new TimeSpan[4];

    /// <summary>The source of all mirrors.</summary>
    public IMirrorSource? MirrorSource { get; set; }

    public ManualConnection Connect(int node = 1, string principal = "User:ANONYMOUS")
    {
        NodeListener listener = Nodes[node].Listeners[0];
        ConnectionContext context = new(++_connections, listener.Name, listener.Kind, "127.0.0.1");
        context.Principal = principal;
        return new ManualConnection(this, listener.Processor, context);
    }

    public IRpcChannel OpenChannel(int from, int to) => new Channel(this, from, new PeerEndpoint(to, "", 0), "test");

    /// <summary>Sends a request on a new connection and lets time pass until it has a response.</summary>
    public T Call<T>(IApiMessage request, int node = 1, short? version = null)
        where T : class, IApiMessage => Connect(node).Send<T>(request, version).Await();

    /// <summary>Delays the responses to a broker's replica fetches. The broker stays alive.</summary>
    /// <param name="isMetadata">True for its fetches of the metadata log instead.</param>
    public void PauseReplication(int follower, bool isMetadata = false) =>
        _pausedFollowers.Add((follower, isMetadata), []);

    /// <summary>Counts the responses that <see cref="PauseReplication"/> holds: at most one per fetcher.</summary>
    public int DelayedResponses(int follower) => _pausedFollowers[(follower, false)].Count;

    public void ResumeReplication(int follower, bool isMetadata = false)
    {
        _pausedFollowers.Remove((follower, isMetadata), out List<Action>? responses);
        responses!.ForEach(Run);
    }

    /// <summary>Fences a broker, which removes it from every ISR, and waits until all nodes know.</summary>
    public void Fence(int broker)
    {
        Run(() => Nodes[broker].SetOperatorFence(true));
        AdvanceUntil(() => Nodes.TrueForAll(node => node.Image.Cluster.Broker(broker)!.IsFenced));
    }

    public void Advance(int ms)
    {
        for (int left = ms; left > 0; left -= StepMs)
        {
            Run(() => _time.Advance(Math.Min(left, StepMs)));
        }
    }

    public void AdvanceUntil(Func<bool> condition)
    {
        for (int waitedMs = 0; !condition(); waitedMs += StepMs)
        {
            Assert.True(waitedMs < MaxWaitMs, GaveUp);
            Advance(StepMs);
        }
    }

    /// <summary>Runs an action and everything that follows from it without time passing.</summary>
    public void Run(Action action)
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);
        try
        {
            action();
            for (int steps = 0; _work.TryDequeue(out Action? next); steps++)
            {
                Assert.True(steps < 100_000, "The nodes are in a busy loop");
                next();
            }
        }
        finally
        {
            SetSynchronizationContext(outer);
        }

        Assert.True(_fault is null, _fault?.ToString());
    }

    public override void Post(SendOrPostCallback d, object? state) => _work.Enqueue(() => d(state));

    private KafkaNode CreateNode(int id, string[] configs, ILoggerFactory loggers)
    {
        string[] lines =
        [
            $"node.id={id}", $"process.roles={(id == 0 ? "controller" : "broker")}", $"broker.rack=rack-{id}",
            $"listeners={(id == 0 ? "CONTROLLER" : "PLAINTEXT")}://node-{id}:9092", "log.dirs=/a",
            "controller.quorum.voters=0@node-0:9092", "controller.listener.names=CONTROLLER",
            "log.index.size.max.bytes=4096", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            .. configs.Where(line => line is not [_, ':', ..]),
            .. configs.Where(line => line.StartsWith($"{id}:", StringComparison.Ordinal)).Select(line => line[2..]),
        ];
        NodeConfig config = NodeConfig.Parse(lines.Select(line => line.Split('=', 2)).GroupBy(pair => pair[0])
            .ToDictionary(key => key.Key, key => key.Last()[1]));
        var features = _asKafka34 is null
            ? Bootstrap.LatestProduction
            : Bootstrap.ForVersion(new(8), new Dictionary<string, short>());
        StorageFormatter.Format(Disks[id], config, new StorageFormat(new Prng(1).NextUuid().ToString(), features));
        NodeEnvironment environment = new(
            Disks[id], TransportOf(id), new NodeTime(this, id), new Prng((ulong)id + 2), loggers)
        {
            OnFatalError = error => _fault ??= error,
            Offload = _offload,
            Cores = _cores,
        };
        FaultyStore? store = TieringOptions.IsEnabled(config)
            ? new(new PartialStore(Store, key => IsHidden?.Invoke(id, key) == true), _time, new Prng((ulong)id))
            {
                Faults = StoreFaults,
            }
            : null;
        return new KafkaNode(environment, config, NodeParts.With((_, _) => MirrorSource!, store));
    }

    private ITransport TransportOf(int id) => _asKafka34 is null
        ? new Transport(this, id)
        : new OlderPeers(new Transport(this, id), _time) { Intercept = _asKafka34 };

    private sealed class NodeTime(ManualCluster cluster, int node) : TimeProvider
    {
        public override long TimestampFrequency => cluster.Time.TimestampFrequency;

        public override long GetTimestamp() => cluster.Time.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => cluster.Time.GetUtcNow() + cluster.ClockErrors[node];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            cluster.Time.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class Transport(ManualCluster cluster, int node) : ITransport
    {
        public IRpcChannel Open(PeerEndpoint target, string purpose) => new Channel(cluster, node, target, purpose);
    }

    private sealed class Channel(ManualCluster cluster, int node, PeerEndpoint target, string purpose) : IRpcChannel
    {
        private ManualConnection? _connection;

        public PeerEndpoint Target => target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            if (target.NodeId >= cluster.Nodes.Count)
            {
                // A test has registered a broker of its own, which does not listen.
                cluster._work.Enqueue(() => completion(new RpcResult(RpcStatus.Refused, null, 0, null)));
                return;
            }

            short version = Math.Min(maxVersion, request.HighestVersion);
            _connection ??= cluster.Connect(target.NodeId);
            _connection.Enqueue(request, version, response =>
            {
                KafkaSenders.Check(response);
                RpcResult result = new(RpcStatus.Ok, response, version, null);
                bool isMetadata = target.NodeId == 0 && request.Key == ApiKey.Fetch;
                if ((purpose == "replication" || isMetadata)
                    && cluster._pausedFollowers.TryGetValue((node, isMetadata), out List<Action>? delayed))
                {
                    delayed.Add(() => completion(result));
                }
                else
                {
                    completion(result);
                }
            });
        }

        public void Disconnect() => _connection = null;

        public void Dispose() => Disconnect();
    }
}
