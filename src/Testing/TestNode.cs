using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Faults;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing.Nodes;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Testing;

/// <summary>A combined broker and controller that a test can stop, kill, pause and restart.</summary>
public sealed class TestNode
{
    // The grace period for callbacks that are running when the node is killed.
    private static readonly TimeSpan KillGracePeriod = TimeSpan.FromMilliseconds(20);

    private readonly KafkaTestCluster _cluster;
    private readonly NodeConfig _config;
    private readonly IStorage _storage;
    private readonly NodeNetwork _network;
    private KafkaServer? _server;
    private KillableStorage? _files;
    private NodeLifetime _life = new();

    internal TestNode(KafkaTestCluster cluster, NodeConfig config, IStorage storage, NodeNetwork network)
    {
        _cluster = cluster;
        _config = config;
        _storage = storage;
        _network = network;
        StorageFormatter.Format(
            storage, config,
            new StorageFormat(cluster.ClusterId, [.. Bootstrap.LatestProduction, .. cluster.Secrets?.Records ?? []]));
    }

    /// <summary>The node id, starting at 1.</summary>
    public int Id => _config.NodeId;

    /// <summary>The host:port address for clients.</summary>
    public string Address => $"{_config.Listeners[0].Host}:{_config.Listeners[0].Port}";

    public bool IsRunning => _server is not null;

    internal KafkaNode? Node => _server?.Node;

    internal IReadOnlyList<string> RegistryUrls => _config.GetList("schema.registry.listeners");

    internal KafkaServer? Server => _server;

    /// <summary>Starts the node with its existing data and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">The node is already running.</exception>
    public async Task StartAsync()
    {
        if (_server is not null)
        {
            throw new InvalidOperationException($"node {Id} is already running");
        }

        NodeLifetime life = _life = new NodeLifetime();
        _files = new KillableStorage(_storage, life);
        NodeTime time = new(_cluster.Clock, life);
        FaultInterceptor faults = new(() => _cluster.Faults.List.Faults, time);
        KafkaServer? server = null;
        ServerServices services = new(
            _files, time, inner => new NodeTransport(inner, life), inner => new NodeStream(inner, life),
            (context, request, handler) =>
            {
                _cluster.Clock.Heartbeats.Observe(request, context.ConnectionId, _config, time.MonotonicMs());
                return _cluster.Requests.InterceptAsync(
                    Id, server!.Node.Image.Topics, faults, context, request, handler);
            })
        {
            IsCut = peer => _network.IsCut(Id, peer.Port),
            DefaultStore = _cluster.RemoteStore,
            Objects = store => new NodeObjects(_cluster.Wrap(Id, store, time), life),
        };
        _server = server = new(_config, _cluster.Loggers, error => OnNodeError(life, error), levels: null, services);
        await server.StartAsync();
    }

    /// <summary>Stops the node with a controlled shutdown, which first moves its leaderships.</summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            _life.Resume();
            await server.DisposeAsync();
            _files!.CloseAll();
        }
    }

    /// <summary>Kills the node, like SIGKILL. Its sockets close, and only written data survives.</summary>
    public async Task KillAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            _life.Kill();
            await server.CloseSocketsAsync();
            await Task.Delay(KillGracePeriod);
            _files!.CloseAll();
        }
    }

    /// <summary>Freezes the node, like SIGSTOP. Its connections stay open, but it does not respond.</summary>
    public void Pause() => _life.Pause();

    /// <summary>Resumes a paused node.</summary>
    public void Resume() => _life.Resume();

    private void OnNodeError(NodeLifetime life, Exception error)
    {
        if (!life.IsDead)
        {
            _cluster.Failed(this, error);
        }
    }
}
