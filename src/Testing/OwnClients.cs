using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Testing;

/// <summary>The clients with which a test arranges and checks. They meet no fault. Thread-safe.</summary>
/// <remarks>They use the system's clock, so that a test can advance the cluster's during a wait.</remarks>
internal sealed class OwnClients
{
    private readonly KafkaTestCluster _cluster;
    private readonly Lazy<KafkaAdmin> _admin;
    private readonly Lazy<KafkaProducer> _producer;

    /// <param name="timeout">The time after which a call of the test cluster ends.</param>
    public OwnClients(KafkaTestCluster cluster, TimeSpan timeout, IPartitioner? partitioner)
    {
        _cluster = cluster;

        // The cluster's own timeout comes first, because it tells more.
        TimeSpan longer = timeout + TimeSpan.FromMinutes(1);
        _admin = new(() => Create(KafkaAdmin.Create, (ClientOptions)new AdminOptions { ApiTimeout = longer }));
        _producer = new(() => Create(KafkaProducer.Create, new ProducerOptions
        {
            Linger = TimeSpan.Zero,
            MaxBlock = longer,
            DeliveryTimeout = longer,
            MaxRequestSize = 32 * 1024 * 1024,
            Partitioner = partitioner,
        }));
    }

    /// <summary>A name that no application can guess.</summary>
    public string ClientId { get; } = $"test-cluster-{Random.Shared.NextInt64():x16}";

    public KafkaAdmin Admin => _admin.Value;

    public KafkaProducer Producer => _producer.Value;

    public KafkaConsumer NewConsumer(bool onlyCommitted = true) => Create(KafkaConsumer.Create, new ConsumerOptions
    {
        IsolationLevel = onlyCommitted ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted,
        OffsetReset = OffsetReset.Earliest,
    });

    public ClientGroupSource NewGroupSource() => new(Admin, () => NewConsumer());

    public async Task CloseAsync()
    {
        if (_producer.IsValueCreated)
        {
            await Producer.CloseAsync(TimeSpan.Zero);
        }

        if (_admin.IsValueCreated)
        {
            await Admin.DisposeAsync();
        }
    }

    private TClient Create<TOptions, TClient>(Func<TOptions, ClientRuntime, TClient> create, TOptions options)
        where TOptions : ClientOptions
    {
        TOptions own = _cluster.ConfigureClient(options) with
        {
            ClientId = ClientId,
            RetryBackoff = TimeSpan.FromMilliseconds(10),
            RetryBackoffMax = TimeSpan.FromMilliseconds(200),
        };

        // Their waits during a failover are no news for the test's output.
        return create(own, SocketRuntime.Create(own) with { WriteError = null });
    }
}
