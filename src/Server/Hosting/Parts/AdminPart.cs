using System.Text.Json;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin;
using KRaftSharp.Server.Admin.Activity;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Server.Admin.RegistryHttp;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Balancing;
using KRaftSharp.Server.Events;
using KRaftSharp.Server.Faults;
using KRaftSharp.Server.Heap;
using KRaftSharp.Server.SchemaRegistry;
using KRaftSharp.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Everything that a server adds to its node for operators: the health report and the commands for mirrors,
/// and if they are configured, the admin endpoint, the schema registry and the OTLP export.</summary>
internal sealed class AdminPart(
    AdminOptions options, KafkaNode node, ILoggerFactory loggers, IReadOnlyList<SocketListener> listeners,
    UserLogins logins) : IAsyncDisposable
{
    private readonly MirrorService _mirrors =
        new(node, LoginsOf(node.Config), TimeProvider.System, loggers.CreateLogger("kraftsharp.mirror"));

    private readonly HeapWatch _heap = new(
        new ProcessHeap(), () => HeapUser.Of(node, listeners.Sum(listener => listener.ConnectionCount)),
        node.Conditions, TimeProvider.System);

    private readonly EventJournal _journal = new(
        node.Watching.Events, node.Environment.Storage, StorageDirectory.Absolute(node.Config.MetadataDirectory),
        node.Conditions, TimeProvider.System);

    private readonly HangingWatch _hanging = new(node, TimeProvider.System);
    private readonly NodeBalancer _balancer = new(node);
    private readonly StoppingNodes _stopping = new(TimeProvider.System);
    private RegistryServer? _registryServer;
    private Lazy<AdminServices>? _services;
    private AdminServer? _server;

    /// <summary>Null without tiered storage.</summary>
    public StoreMonitor? Store { get; init; }

    public required StoreFactory Stores { get; init; }

    /// <summary>Null outside a <c>dev</c> cluster.</summary>
    public FaultFile? Faults { get; init; }

    /// <summary>Null if the node cannot read its config again. This object disposes it.</summary>
    public NextStartCheck? NextStart { get; init; }

    /// <summary>The bound URLs. Empty if no endpoint is configured.</summary>
    public IReadOnlyList<string> Addresses => _server?.Addresses ?? [];

    public static MirrorLogins LoginsOf(NodeConfig config) => new(config, static () => new LimitedSources());

    /// <exception cref="NodeConfigException">An address cannot be bound.</exception>
    public void Start()
    {
        ILogger logger = loggers.CreateLogger("kraftsharp.registry");
        CpuShare share = new(node.Config.GetInt(OwnConfigs.SearchCpuPercent), CountTraffic, TimeProvider.System);
        HttpBudget budget = new(BytePool.HeapLimitBytes, share, TimeProvider.System);
        LocalRegistry registry = node.Part<RegistryPart>()!.Registry;
        RequestIds requestIds = new(node, TimeProvider.System);

        // A node without an endpoint needs the services only when someone asks for the health.
        _services = new(() => new AdminServices(node, TimeProvider.System, options, listeners, logins)
        {
            Budget = budget,
            RequestIds = requestIds,
            Registry = registry,
            Store = Store,
            Stores = Stores,
            Faults = Faults,
            Mirrors = _mirrors,
            Balancer = _balancer,
            Hanging = _hanging,
            CheckNextStartAsync = () => NextStart?.RunNowAsync() ?? Task.CompletedTask,
            NextStartWarning = () => NextStart?.Warning,
        });
        node.Watch.Start();
        _heap.Start();
        _journal.Start();
        _hanging.Start(() => new TransactionCalls(_services.Value.Kafka));
        Store?.Start();
        OwnHandlers own = node.OwnHandlers;
        own.Serve(ListenerKind.Broker, OwnMessages.Outage, (_, _) => ReportAsync(isFull: false));
        own.Serve(ListenerKind.Broker, OwnMessages.Health, (_, _) => ReportAsync(isFull: true));
        own.Serve(ListenerKind.Broker, OwnMessages.RestartCheck, (id, _) => Task.Run(() => CheckRestartAsync(id)));
        own.Serve(ListenerKind.Broker, OwnMessages.StopNotice, (id, _) => AnnounceStopAsync(id));
        own.Serve(ListenerKind.Broker, OwnMessages.ValidationTrial, (json, context) =>
            Task.Run(() => ValidationTrial.RespondAsync(_services.Value, json, context)));
        foreach (ListenerKind kind in Enum.GetValues<ListenerKind>())
        {
            own.Serve(kind, OwnMessages.NodeSample, (question, _) => Task.Run(() => SampleAsync(question)));
            own.Serve(kind, OwnMessages.AwaitMetadata, (digits, _) => ClusterLogout.RespondAsync(node, digits));
            own.Serve(kind, OwnMessages.RequestId, (claim, _) => Task.FromResult(requestIds.Respond(claim)));
        }

        foreach (var one in new[] { OwnMessages.MirrorStatus, OwnMessages.MirrorCommand, OwnMessages.MirrorForward })
        {
            own.Serve(ListenerKind.Broker, one, (json, context) => _mirrors.RespondAsync(one, json, context));
        }

        new ClusterActivity(node, TimeProvider.System).Serve(own, logins.Security);
        new NodeReports(node, () => _services.Value.Sample(), (loggers as LineLoggerFactory)?.Recent).Serve(own);
        StartAdmin();
        RegistryEndpoint endpoint = new(node, _services, options, logins, budget, logger);
        _registryServer = new(node.Config, endpoint, logger);
        _registryServer.Start(node.Conditions);
    }

    // Counts the traffic to which HTTP work must give way (see CpuShare). Replication counts too, because producers
    // wait for a follower. That of _schemas does not, or the registry would slow down for its own writes.
    private long CountTraffic() =>
        node.Listeners.Where(one => one.Kind == ListenerKind.Broker).Sum(one => one.Processor.ClientTraffic.Requests)
        + (node.Replicas?.Traffic.Where(one => one.Topic != SchemasTopic.Name).Sum(one => one.ReplicationBytesIn) ?? 0);

    private async Task<byte[]?> SampleAsync(byte[] question)
    {
        await (question is [PeerSamples.CheckNextStart] ? _services!.Value.CheckNextStartAsync() : Task.CompletedTask);
        return JsonSerializer.SerializeToUtf8Bytes(_services!.Value.Sample(), AdminJson.Default.NodeSample);
    }

    private async Task<byte[]?> ReportAsync(bool isFull)
    {
        // The full report examines all partitions, which is too slow for a socket thread, so it runs on the thread
        // pool.
        HealthResult? health = isFull
            ? (await Task.Run(() => new Overview(_services!.Value).TakeAsync(checksNextStart: true))).Health
            : (await new ReachabilityCheck(node).FindOutageAsync())?.Health([], []);
        return health is null ? null : JsonSerializer.SerializeToUtf8Bytes(health, AdminJson.Default.HealthResult);
    }

    private async Task<byte[]?> CheckRestartAsync(byte[] digits) => JsonSerializer.SerializeToUtf8Bytes(
        int.TryParse(digits, out int id) ? await RestartCheck.RunAsync(_services!.Value, id) : null,
        AdminJson.Default.HealthResult!);

    private async Task<byte[]?> AnnounceStopAsync(byte[] digits) =>
        int.TryParse(digits, out int id) && _stopping.Announce(id, await new ReachabilityCheck(node).LookAsync())
            ? [1]
            : [0];

    private void StartAdmin()
    {
        if (options is { Endpoints.Count: 0, OtlpEndpoint: null })
        {
            return;
        }

        _server = new AdminServer(options, _services!.Value, loggers);
        _server.Start();
        ILogger logger = loggers.CreateLogger("kraftsharp.server");
        foreach (string address in _server.Addresses)
        {
            AdminLogMessages.Listening(logger, address);
        }
    }

    /// <summary>Starts the work that needs a node which has joined its cluster: the mirrors, the check of the next
    /// start, and the history and export of metrics.</summary>
    public void OnJoined()
    {
        _mirrors.Start();
        NextStart?.Start();
        _server?.StartSampling();
    }

    public async ValueTask DisposeAsync()
    {
        node.Watch.Dispose();
        _heap.Dispose();
        _hanging.Dispose();
        NextStart?.Dispose();
        _mirrors.Dispose();
        _balancer.Dispose();
        await (Interlocked.Exchange(ref _registryServer, null)?.DisposeAsync() ?? default);
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        if (_services is { IsValueCreated: true })
        {
            _services.Value.Dispose();
        }

        await _journal.DisposeAsync();
    }
}
