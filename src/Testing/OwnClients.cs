using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Testing;

/// <summary>The clients that the test cluster uses to set up data and check results for a test. Their requests skip the
/// request faults that a test injects. Thread-safe.</summary>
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

        // Give the clients a longer timeout than the test cluster's. The cluster's timeout then fires first, and its
        // exception includes a report on the cluster.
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

    /// <summary>The client id by which <c>ClientRequests</c> exempts these clients from injected faults. It is random,
    /// so that the application under test does not have the same id.</summary>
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

        // These clients must not write to standard error. Their waits during a failover would only clutter the test's
        // output.
        return create(own, SocketRuntime.Create(own) with { WriteError = null });
    }
}
