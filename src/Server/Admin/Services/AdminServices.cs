using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Server.Balancing;
using KRaftSharp.Server.Faults;
using KRaftSharp.Server.SchemaRegistry;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>The objects that all routes of one node's admin endpoint share.</summary>
/// <remarks>A route reads this node's state through <see cref="Node"/> and <see cref="Image"/>. It sends Kafka requests
/// through <see cref="Kafka"/>, or through a helper on top of it such as <see cref="Topics"/>, and asks the endpoints
/// of other nodes through <see cref="Peers"/>. The properties with an init accessor are parts that the host creates,
/// such as the mirrors and the balancer.</remarks>
internal sealed class AdminServices : IDisposable
{
    private static readonly TimeSpan ImageTimeout = TimeSpan.FromSeconds(10);

    private readonly ImageWaiter _waiter = new();
    private readonly NodeSampler _sampler;

    /// <param name="listeners">The node's Kafka listeners, used to list connections.</param>
    public AdminServices(
        KafkaNode node, TimeProvider time, AdminOptions options, IReadOnlyList<SocketListener> listeners,
        UserLogins logins)
    {
        Watch = new ReachabilityCheck(node);
        Logins = logins;
        Guard = new AdminGuard(options, logins, node.Authorizer, time);
        Listeners = listeners;
        Node = node;
        Time = time;
        Kafka = new KafkaGateway(
            node.Peers, time, node.Config.NodeId, node.UserRequests, Watch,
            new ControllerDryRun(
                NodeOptionsFactory.Controller(node.Config, node.Names, node.ClusterId, []),
                time.WallClockMs),
            node.Watching.Changes, new CallerQuotas(node.Quotas, time));
        Effective = new EffectiveConfigs(node.Config.Properties, node.Config.NodeId);
        Configs = new ConfigCalls(Kafka);
        Topics = new TopicCalls(Kafka);
        Offsets = new OffsetCalls(Kafka, time);
        Groups = new GroupCalls(Kafka);
        Records = new RecordCalls(Kafka, time, Effective, node.Part<RegistryPart>()!.Validation);
        Peers = new PeerCalls(node, Configs, time, new PeerClient(options, logins.Security, Guard.Signatures), Watch);
        Samples = new PeerSamples(node, time);
        Acls = new AclCalls(Kafka);
        Shares = new ShareOffsetCalls(Kafka);
        Lags = new LagCalls(Groups, Offsets, Shares);
        GroupSampler = new GroupSampler(Kafka, Groups, Offsets);
        Unread = new UnreadRecords(this);
        Forms = new TopicForms(this);
        _sampler = new NodeSampler(node, listeners, time);
        node.Subscribe(_waiter);
        node.Quorum.Register(Tail);
    }

    public KafkaNode Node { get; }

    public UserLogins Logins { get; }

    public AdminGuard Guard { get; }

    public TimeProvider Time { get; }

    public KafkaGateway Kafka { get; }

    /// <summary>The effective configs on this node.</summary>
    public EffectiveConfigs Effective { get; }

    public ConfigCalls Configs { get; }

    public TopicCalls Topics { get; }

    public OffsetCalls Offsets { get; }

    public GroupCalls Groups { get; }

    public LagCalls Lags { get; }

    public GroupSampler GroupSampler { get; }

    public UnreadRecords Unread { get; }

    public RecordCalls Records { get; }

    public TopicForms Forms { get; }

    /// <summary>The newest metadata records.</summary>
    public MetadataTail Tail { get; } = new();

    public PeerCalls Peers { get; }

    public PeerSamples Samples { get; }

    public ReachabilityCheck Watch { get; }

    public AclCalls Acls { get; }

    public required HttpBudget Budget { get; init; }

    public required RequestIds RequestIds { get; init; }

    public required LocalRegistry Registry { get; init; }

    /// <summary>Null without tiered storage.</summary>
    public StoreMonitor? Store { get; init; }

    public required StoreFactory Stores { get; init; }

    /// <summary>Null outside a <c>dev</c> cluster.</summary>
    public FaultFile? Faults { get; init; }

    public required MirrorService Mirrors { get; init; }

    public required NodeBalancer Balancer { get; init; }

    public required HangingWatch Hanging { get; init; }

    /// <summary>Checks now whether this node would start again. The next <see cref="Sample"/> has the result.</summary>
    public Func<Task> CheckNextStartAsync { get; init; } = static () => Task.CompletedTask;

    /// <summary>Returns the result of the last such check, or null if it has found nothing.</summary>
    public Func<string?> NextStartWarning { get; init; } = static () => null;

    public ShareOffsetCalls Shares { get; }

    public IReadOnlyList<SocketListener> Listeners { get; }

    public string ClusterId => Node.ClusterId;

    public string InterBrokerListener => Node.Config.InterBrokerListener;

    public MetadataImage Image => Node.Image;

    /// <summary>Returns the scope of a request whose path has no cluster id.</summary>
    public V3Scope In(AdminCall call) => new(call, ClusterId);

    /// <summary>Returns the scope of a request after checking the cluster id in its path.</summary>
    /// <exception cref="AdminHttpException">The path names another cluster.</exception>
    public V3Scope Scope(AdminCall call) => call.Route("cluster_id") == ClusterId
        ? In(call)
        : throw AdminHttpException.NotFound($"Cluster {call.Route("cluster_id")} cannot be found");

    /// <summary>Waits until this node has applied a change of the metadata.</summary>
    /// <param name="find">Returns null until the image contains the change.</param>
    /// <exception cref="AdminHttpException">The wait timed out.</exception>
    public async Task<T> WaitForAsync<T>(Func<MetadataImage, T?> find)
        where T : class
    {
        long start = Time.GetTimestamp();
        while (true)
        {
            Task changed = _waiter.Next;
            if (find(Image) is { } found)
            {
                await Task.WhenAny(Node.ImageApplied, Task.Delay(ImageTimeout, Time));
                await Node.Environment.OtherThread;
                return found;
            }

            TimeSpan left = ImageTimeout - Time.GetElapsedTime(start);
            if (left <= TimeSpan.Zero || await Task.WhenAny(changed, Task.Delay(left, Time)) != changed)
            {
                throw AdminHttpException.Of(
                    ErrorCode.RequestTimedOut, "The change was accepted, but is not yet visible on this node");
            }
        }
    }

    /// <summary>Returns this node's activity since the previous sample. Thread-safe.</summary>
    /// <param name="maxAge">The age up to which the previous measurements are good enough.</param>
    public NodeSample Sample(TimeSpan? maxAge = null)
    {
        lock (_sampler)
        {
            return _sampler.Take(maxAge) with
            {
                Store = Store?.State(),
                NextStart = NextStartWarning(),
                HangingTransactions = Hanging.Read(),
                ListenersWithoutKeys = Logins.Security.ListenersWithoutKeys is [_, ..] names ? names : null,
                Conditions = Node.Conditions.Read() is { Count: > 0 } conditions ? conditions : null,
            };
        }
    }

    public ChangeGuards Guards(AdminCall call) => new(this, call);

    public void Dispose() => Peers.Dispose();

    /// <summary>Signals each new metadata image.</summary>
    private sealed class ImageWaiter : IMetadataSubscriber
    {
        private TaskCompletionSource _next = NewSource();

        public Task Next => Volatile.Read(ref _next).Task;

        public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) =>
            Interlocked.Exchange(ref _next, NewSource()).SetResult();

        private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
