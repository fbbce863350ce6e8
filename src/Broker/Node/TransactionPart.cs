using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Node;

/// <summary>The transaction components of a broker: coordinator, marker delivery and request handlers.</summary>
internal sealed class TransactionPart : IBrokerPart
{
    private const short MarkersVersion = 2;
    private const string VersionFeature = "transaction.version";

    private readonly NodeCore _core;
    private readonly GroupCoordinator _groups;
    private readonly TransactionOptions _options;
    private readonly BrokerRequests _leaders;
    private readonly MarkerSender _markers;
    private readonly MarkerWriter _writer;
    private readonly ProducerIdSource _ids;

    public TransactionPart(NodeCore core, ReplicaManager replicas, GroupCoordinator groups)
    {
        _groups = groups;
        _core = core;
        _options = TransactionOptions.Of(core.Config) with { FirstEpoch = core.Environment.FirstProducerEpoch };
        NodeEnvironment environment = core.Environment;
        Func<MetadataImage> image = () => core.Loader.Current;
        _ids = new ProducerIdSource(replicas);
        TimeSpan timeout = TimeSpan.FromMilliseconds(_options.RequestTimeoutMs);
        _leaders = new BrokerRequests(core.Peers, "markers", timeout);
        _writer = new MarkerWriter(replicas, _options, groups.Runtime.EndTransactionAsync);
        _markers = new MarkerSender(new MarkerSenderServices
        {
            Image = image,
            Send = SendMarkers,
            Spread = environment.Spread,
            Time = environment.Time,
            Logger = core.Logger,
            Conditions = core.Conditions,
            OnFatalError = environment.OnFatalError,
        });
        CoordinatorRuntime<TransactionState>? runtime = null;
        TransactionServices services = new()
        {
            Options = _options,
            Markers = _markers,
            Events = core.Watching.Events,
            WallClockMs = environment.Time.WallClockMs,
            ExpiryClockMs = environment.Time.ExpiryClockMs,
            ServerVersion = () => core.Loader.Current.Features.LevelOf(VersionFeature),
            CoordinatorEpoch = partition => runtime!.EpochOf(partition),
            Run = (partition, operation) => runtime!.Run(partition, operation),
        };
        runtime = new CoordinatorRuntime<TransactionState>(new CoordinatorOptions<TransactionState>
        {
            Topic = TopicNames.TransactionState,
            Kind = CoordinatorKind.Transaction,
            NewState = (partition, timers) => new TransactionState(partition, timers, services),
            Time = environment.Time,
            Logger = core.Logger,
            Conditions = core.Conditions,
            OnFatalError = environment.OnFatalError,
            WriteTimeoutMs = _options.RequestTimeoutMs,
            Spread = environment.Spread,
        });
        Coordinator = new TransactionCoordinator(runtime, image, _ids, _options);
        DynamicValue<bool> verifies = new(
            () => core.Loader.Current.Configs, new EffectiveConfigs(core.Config.Properties, core.Config.NodeId),
            "transaction.partition.verification.enable", bool.Parse);
        RemoteCoordinators remote = new(
            new BrokerRequests(core.Peers, "transactions", timeout) { StaysInline = true }, environment.OnFatalError);
        Verifier = new PartitionVerifier(
            Coordinator, remote, core.Config.NodeId, environment.Time, () => verifies.Value);
        replicas.Observe(runtime);
    }

    public TransactionCoordinator Coordinator { get; }

    public PartitionVerifier Verifier { get; }

    public void AddTo(BrokerApis apis) => apis.AddTransactions(Coordinator, _ids, Verifier, _writer, _groups);

    public Task StopAsync()
    {
        Coordinator.Runtime.Shutdown();
        _markers.Dispose();
        return Task.CompletedTask;
    }

    private void SendMarkers(
        int broker, int connection, WriteTxnMarkersRequest request, Action<WriteTxnMarkersResponse?> completion)
    {
        if (broker != _core.Config.NodeId)
        {
            _leaders.OnConnection(connection).Send(broker, request, MarkersVersion, completion);
            return;
        }

        WriteLocalAsync(request, completion).OwnedBy(_core.Environment.OnFatalError);
    }

    private async Task WriteLocalAsync(
        WriteTxnMarkersRequest request, Action<WriteTxnMarkersResponse?> completion) =>
        completion(await _writer.WriteAsync(request));
}
