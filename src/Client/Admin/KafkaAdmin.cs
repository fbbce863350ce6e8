using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;

namespace KRaftSharp.Client.Admin;

/// <summary>The admin client. Each property groups the operations on one subject. Thread-safe.</summary>
/// <remarks>
/// Retriable errors are retried for <c>default.api.timeout.ms</c> (default: 60 s). The call then fails with the last
/// error, also if a broker has not responded yet. A call with several items returns an <see cref="Outcome"/> for each
/// and throws only on cancellation. A call with one item throws <see cref="KafkaException"/>.
/// </remarks>
public sealed class KafkaAdmin : IAsyncDisposable, IDisposable
{
    private readonly ClusterClient _cluster;

    private KafkaAdmin(ClientOptions options, ClientRuntime runtime)
    {
        _cluster = new ClusterClient(options, runtime);
        AdminCalls calls = new(
            _cluster, options is AdminOptions { UsesControllers: true },
            options is AdminOptions { Outages: { } outages } ? new OutageCheck(_cluster, outages) : null);
        Calls = calls;
        Topics = new TopicAdmin(calls);
        Configs = new ConfigAdmin(calls);
        Partitions = new PartitionAdmin(calls);
        Logs = new LogAdmin(calls);
        Groups = new GroupAdmin(calls);
        ShareGroups = new ShareGroupAdmin(calls);
        Cluster = new ClusterAdmin(calls);
        Quorum = new QuorumAdmin(calls);
        Transactions = new TransactionAdmin(calls);
        Acls = new AclAdmin(calls);
        Quotas = new QuotaAdmin(calls);
        Users = new UserAdmin(calls);
        Tokens = new TokenAdmin(calls);
    }

    /// <summary>Topics and their partition counts.</summary>
    public TopicAdmin Topics { get; }

    /// <summary>Configurations of topics, brokers, groups, loggers and client metrics.</summary>
    public ConfigAdmin Configs { get; }

    /// <summary>Reassignments and elections.</summary>
    public PartitionAdmin Partitions { get; }

    /// <summary>Partition offsets, record deletion and log directories.</summary>
    public LogAdmin Logs { get; }

    /// <summary>Groups of every type, and the offsets of consumer groups.</summary>
    public GroupAdmin Groups { get; }

    /// <summary>Offsets of share groups.</summary>
    public ShareGroupAdmin ShareGroups { get; }

    /// <summary>Brokers, APIs and features.</summary>
    public ClusterAdmin Cluster { get; }

    /// <summary>The metadata quorum and its voters.</summary>
    public QuorumAdmin Quorum { get; }

    /// <summary>Transactions and producer state.</summary>
    public TransactionAdmin Transactions { get; }

    public AclAdmin Acls { get; }

    /// <summary>Client quotas.</summary>
    public QuotaAdmin Quotas { get; }

    /// <summary>SCRAM credentials.</summary>
    public UserAdmin Users { get; }

    /// <summary>Delegation tokens.</summary>
    public TokenAdmin Tokens { get; }

    /// <summary>The routes and retries, for a request that no property offers.</summary>
    internal AdminCalls Calls { get; }

    /// <summary>Creates an admin client. It connects on first use.</summary>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static KafkaAdmin Create(ClientOptions options) => Create(options, SocketRuntime.Create(options));

    internal static KafkaAdmin Create(ClientOptions options, ClientRuntime runtime)
    {
        options.Validate();
        return new KafkaAdmin(options, runtime);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
