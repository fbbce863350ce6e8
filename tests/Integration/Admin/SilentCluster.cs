using System.Collections.Concurrent;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Testing.Nodes;
using KRaftSharp.Testing.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Three nodes, of which one can fall silent for one API of the admin endpoints and the registries.</summary>
/// <remarks>A silenced call has no timeout. It ends only when its node closes the connection.</remarks>
public sealed class SilentCluster : IAsyncLifetime
{
    private volatile Silence? _silence;
    private Exception? _fault;

    internal List<KafkaServer> Servers { get; } = [];

    public async ValueTask InitializeAsync()
    {
        TestClusterOptions options = new()
        {
            Nodes = 3,
            SchemaRegistry = true,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        };
        StorageFormat format = new(new Prng(1).NextUuid().ToString(), Bootstrap.LatestProduction);
        foreach (NodeConfig config in NodeSetup.Configs(options, _ => "/data"))
        {
            MemoryStorage storage = new();
            StorageFormatter.Format(storage, config, format);
            Servers.Add(new KafkaServer(
                config, NullLoggerFactory.Instance, error => _fault = error, levels: null,
                ServerServices.None with { Storage = storage, Transport = inner => new Transport(this, inner) }));
        }

        await Task.WhenAll(Servers.Select(server => server.StartAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Servers.Select(server => server.DisposeAsync().AsTask()));
        Assert.Null(_fault);
    }

    /// <summary>Starts a call, and fences a broker as soon as a request of the call waits for it.</summary>
    internal async Task<T> FenceDuringAsync<T>(KafkaServer broker, ApiKey api, Func<Task<T>> call)
    {
        Silence silence = _silence = new Silence(broker.Node.Config.NodeId, api);
        try
        {
            Task<T> calling = call();
            await silence.Reached.Task.WaitAsync(Wait.Timeout);
            broker.Node.SetOperatorFence(true);
            return await calling.WaitAsync(Wait.Timeout);
        }
        finally
        {
            _silence = null;
            broker.Node.SetOperatorFence(false);
        }
    }

    /// <summary>Waits until all nodes know all brokers as alive, and all replicas as in sync.</summary>
    internal Task SettleAsync() => Wait.UntilAsync(() => Servers.Select(server => server.Node.Image).All(image =>
        image.Cluster.Brokers.Values.Count(broker => broker.IsActive) == Servers.Count
        && image.Topics.ById.Values.SelectMany(topic => topic.Partitions.Values)
            .All(partition => partition.Isr.Length == Servers.Count)));

    private sealed record Silence(int Broker, ApiKey Api)
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Transport(SilentCluster cluster, ITransport inner) : ITransport
    {
        public IRpcChannel Open(PeerEndpoint target, string purpose) => purpose.Split('-')[0] is "admin" or "schema"
            ? new Channel(cluster, inner.Open(target, purpose))
            : inner.Open(target, purpose);
    }

    private sealed class Channel(SilentCluster cluster, IRpcChannel inner) : IRpcChannel
    {
        private readonly ConcurrentQueue<Action<RpcResult>> _silenced = new();

        public PeerEndpoint Target => inner.Target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            if (cluster._silence is { } silence && silence.Broker == Target.NodeId && silence.Api == request.Key)
            {
                _silenced.Enqueue(completion);
                silence.Reached.TrySetResult();
            }
            else
            {
                inner.Send(request, maxVersion, timeout, completion);
            }
        }

        public void Disconnect()
        {
            inner.Disconnect();
            while (_silenced.TryDequeue(out Action<RpcResult>? completion))
            {
                cluster._silence = null;
                completion(new RpcResult(RpcStatus.Disconnected, null, 0, null));
            }
        }

        public void Dispose() => inner.Dispose();
    }
}
