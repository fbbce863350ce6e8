using System.Collections.Concurrent;
using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing.Groups;
using KRaftSharp.Testing.Nodes;
using KRaftSharp.Testing.Records;
using KRaftSharp.Testing.Services;
using KRaftSharp.Testing.Storage;
using KRaftSharp.Testing.Waiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Testing;

/// <summary>An in-process Kafka cluster for tests. Its real brokers listen on free loopback ports.</summary>
/// <remarks>
/// <code>
/// await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
/// TestTopic orders = await kafka.AddTopicAsync("orders");
/// kafka.StartService(stopping => Billing.RunAsync(kafka.BootstrapServers, stopping));
/// await orders.ProduceAsync("alice", "tea");
/// await kafka.Group("billing").CaughtUpAsync();
/// </code>
/// Any Kafka client can connect to <see cref="BootstrapServers"/>.
/// </remarks>
public sealed class KafkaTestCluster : IAsyncDisposable
{
    private const int StartAttempts = 3;

    private readonly TestClusterOptions _options;
    private readonly NodeNetwork _network = new();
    private readonly ConcurrentQueue<Exception> _failures = new();
    private readonly List<TestNode> _nodes = [];
    private readonly string? _folder;
    private readonly CancellationTokenSource _closing = new();
    private readonly IPartitioner? _partitioner;
    private readonly Lazy<KafkaProducer> _plainProducer;
    private readonly SpareThreads _threads;

    private KafkaTestCluster(TestClusterOptions options)
    {
        _options = options;
        Secrets = options.Secure ? new ClusterSecrets() : null;
        Clock = new TestClock(options.StartTime ?? DateTimeOffset.UtcNow);
        RemoteStore = new MemoryStore(Clock);
        ClusterId = options.ClusterId ?? new Prng((ulong)Random.Shared.NextInt64()).NextUuid().ToString();
        _folder = options.Storage == TestStorage.Disk
            ? Directory.CreateTempSubdirectory("kraftsharp-test-").FullName
            : null;
        _partitioner = options.Partitioner == TestPartitioner.Crc32 ? new Crc32Partitioner() : null;
        _plainProducer = new(() => CreateProducer(new() { ClientId = PlainClientId, Partitioner = _partitioner }));
        Own = new OwnClients(this, options.WaitTimeout, _partitioner);
        Deadline = new Deadline(options.WaitTimeout, () => ClusterReport.OfAsync(this), _closing.Token);
        Faults = new TestFaults(Deadline, PlainClientId);
        Requests = new ClientRequests(this);
        Services = new ServiceRunner(ExpireAllAsync);
        foreach (NodeConfig config in NodeSetup.Configs(options, DirectoryOf, Secrets))
        {
            foreach (ListenerAddress listener in config.Listeners)
            {
                _network.Register(listener.Port, config.NodeId);
            }

            _nodes.Add(new TestNode(this, config, _folder is null ? new MemoryStorage() : new DiskStorage(), _network));
        }

        _threads = new SpareThreads();
    }

    /// <summary>The comma-separated host:port addresses of all nodes.</summary>
    public string BootstrapServers => string.Join(',', _nodes.Select(node => node.Address));

    /// <summary>The comma-separated URLs. Empty without <see cref="TestClusterOptions.SchemaRegistry"/>.</summary>
    public string SchemaRegistryUrls => string.Join(',', _nodes.SelectMany(node => node.RegistryUrls));

    public string ClusterId { get; }

    /// <summary>The nodes in id order. The first has id 1.</summary>
    public IReadOnlyList<TestNode> Nodes => _nodes;

    /// <summary>The cluster's clock, which a test can advance.</summary>
    public TestClock Clock { get; }

    /// <summary>Fault injection for client requests.</summary>
    public TestFaults Faults { get; }

    /// <summary>The exceptions with which a service of <c>StartService</c> has ended, before it was started again.
    /// An end after a sweep's failing step, rebalance or fence counts as a crash, and is not listed.</summary>
    public IReadOnlyList<Exception> ServiceFailures => Services.Failures;

    /// <summary>The node that leads the metadata quorum; null while there is none.</summary>
    public TestNode? Controller => _nodes.Find(
        node => node.Node is { } running && running.Quorum.Leader.LeaderId == node.Id);

    /// <summary>The users, ACLs and certificate authority.</summary>
    /// <exception cref="InvalidOperationException"><see cref="TestClusterOptions.Secure"/> is not set.</exception>
    public TestSecurity Security => new(
        this, Secrets ?? throw new InvalidOperationException("the cluster was started without Secure = true"));

    internal ClusterSecrets? Secrets { get; }

    internal OwnClients Own { get; }

    /// <summary>The client id of <c>ProduceAsync</c> and <c>ReadAllAsync</c>. Only the faults
    /// that select an API, such as <c>Faults.Fail</c>, apply to its requests.</summary>
    internal string PlainClientId => $"{Own.ClientId}-plain";

    internal Deadline Deadline { get; }

    internal ClientRequests Requests { get; }

    internal ServiceRunner Services { get; }

    /// <summary>Null outside a sweep.</summary>
    internal Func<string, Task>? OnStep { get; set; }

    /// <summary>The store of tiered storage, unless the properties name a folder.</summary>
    internal MemoryStore RemoteStore { get; }

    internal ILoggerFactory Loggers => _options.Loggers;

    /// <summary>Starts a cluster with in-memory storage and waits until all nodes are ready.</summary>
    public static Task<KafkaTestCluster> StartAsync(int nodes = 1) =>
        StartAsync(new TestClusterOptions { Nodes = nodes });

    /// <summary>Starts a cluster and waits until all nodes are ready.</summary>
    public static async Task<KafkaTestCluster> StartAsync(TestClusterOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Nodes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.WaitTimeout, TimeSpan.Zero);
        for (int attempt = 1; ; attempt++)
        {
            KafkaTestCluster cluster = new(options);
            try
            {
                await Task.WhenAll(cluster._nodes.Select(node => node.StartAsync()));
                return cluster;
            }
            catch (NodeConfigException) when (attempt < StartAttempts)
            {
                await cluster.CloseAsync(); // another process has taken a port in the meantime
            }
        }
    }

    /// <summary>Creates a producer that uses this cluster and its clock.</summary>
    /// <param name="options">The options. The cluster sets the bootstrap servers and the default loggers.</param>
    public KafkaProducer CreateProducer(ProducerOptions? options = null)
    {
        ProducerOptions own = ConfigureClient(options ?? new ProducerOptions());
        return KafkaProducer.Create(own, RuntimeOf(own));
    }

    /// <summary>Creates a consumer that uses this cluster and its clock.</summary>
    public KafkaConsumer CreateConsumer(ConsumerOptions? options = null)
    {
        ConsumerOptions own = ConfigureClient(options ?? new ConsumerOptions());
        return KafkaConsumer.Create(own, RuntimeOf(own));
    }

    /// <summary>Creates a share consumer that uses this cluster and its clock.</summary>
    public KafkaShareConsumer CreateShareConsumer(ShareConsumerOptions options)
    {
        ShareConsumerOptions own = ConfigureClient(options);
        return KafkaShareConsumer.Create(own, RuntimeOf(own));
    }

    /// <summary>Creates an admin client that uses this cluster and its clock.</summary>
    public KafkaAdmin CreateAdmin(ClientOptions? options = null)
    {
        ClientOptions own = ConfigureClient(options ?? new AdminOptions());
        return KafkaAdmin.Create(own, RuntimeOf(own));
    }

    /// <summary>Creates a topic, waits until it is in the metadata of every running node, and returns it.</summary>
    public Task<TestTopic> AddTopicAsync(
        string name, int partitions = 1, IReadOnlyDictionary<string, string>? configs = null) =>
        AddTopicThroughAsync(Own.Admin, name, partitions, configs);

    /// <summary>Returns a topic, which the application may still have to create.</summary>
    public TestTopic Topic(string name) => new(this, name);

    /// <summary>Returns a consumer group, which need not exist yet.</summary>
    public TestGroup Group(string id) => new(this, id);

    /// <summary>Runs the application on a thread of its own until the cluster is disposed. If it ends earlier, or
    /// an exception stops its host, it is started again, as by an orchestrator. A sweep can crash it.</summary>
    /// <param name="run">Creates the application's clients, and works until the token is cancelled.</param>
    public void StartService(Func<CancellationToken, Task> run) => Services.Start(run);

    /// <inheritdoc cref="StartService(Func{CancellationToken, Task})"/>
    public void StartService(Action<CancellationToken> run) => Services.Start(stopping =>
    {
        run(stopping);
        return Task.CompletedTask;
    });

    /// <summary>Crashes all services of <c>StartService</c>, expires the members of all groups, and starts the services
    /// again.</summary>
    /// <remarks>Until the old code has returned, no node serves the connections that any client of the application has
    /// opened since that code began.</remarks>
    /// <exception cref="InvalidOperationException">No service was started.</exception>
    public Task CrashServicesAsync() => Services.CrashAsync();

    /// <summary>Announces work that no broker sees, such as a write to a database, so that a sweep can crash the
    /// service or rebalance just before it. Call it from the test's stand-in for that work. Outside a sweep it does
    /// nothing.</summary>
    /// <exception cref="TimeoutException">The sweep lets the work fail.</exception>
    public Task StepAsync(string name) => OnStep?.Invoke(name) ?? Task.CompletedTask;

    /// <summary>Sends a record with a UTF-8 key and value, and waits for its acknowledgement. The faults that select an
    /// API, such as <c>Faults.Fail</c>, apply to its requests.</summary>
    public Task<RecordMetadata> ProduceAsync(string topic, string? key, string? value) => Deadline.RunAsync(
        () => $"the acknowledgement of a record for {topic}",
        async limit => await _plainProducer.Value.SendAsync(
            new NewTestRecord { Key = key, Value = value }.For(topic, Clock.GetUtcNow()), limit));

    /// <summary>Returns all current records of a topic, sorted by partition and offset. The faults that select an API,
    /// such as <c>Faults.Fail</c>, apply to its fetches.</summary>
    /// <param name="isolation">The consumer options, for example to set the isolation level. Without them,
    /// the result also has the records of open and aborted transactions.</param>
    public Task<IReadOnlyList<TestRecord>> ReadAllAsync(string topic, ConsumerOptions? isolation = null) =>
        Deadline.RunAsync(() => $"the records of {topic}", async limit =>
        {
            ConsumerOptions options = isolation ?? new() { IsolationLevel = IsolationLevel.ReadUncommitted };
            await using KafkaConsumer consumer =
                CreateConsumer(options with { ClientId = PlainClientId, OffsetReset = OffsetReset.Earliest });
            await consumer.TopicAsync(topic, limit);
            TopicReader reader = new(Own.Admin, topic, options.IsolationLevel == IsolationLevel.ReadCommitted);
            return await TopicReader.ReadAsync(consumer, await reader.RangesAsync(limit), limit);
        });

    /// <summary>Blocks traffic between two nodes until <see cref="Heal"/>. Clients still reach both.</summary>
    public void Partition(TestNode one, TestNode other) => _network.Cut(one.Id, other.Id);

    /// <summary>Blocks traffic between a node and all others until <see cref="Heal"/>. Clients still reach
    /// it.</summary>
    public void Isolate(TestNode node)
    {
        foreach (TestNode other in _nodes.Where(other => other != node))
        {
            _network.Cut(node.Id, other.Id);
        }
    }

    /// <summary>Restores traffic between all nodes.</summary>
    public void Heal() => _network.HealAll();

    /// <summary>Stops the services, kills the nodes and deletes their data.</summary>
    /// <exception cref="AggregateException">A node failed unexpectedly during the test.</exception>
    /// <exception cref="InvalidOperationException">A <see cref="TestFault"/> has never hit.</exception>
    public async ValueTask DisposeAsync()
    {
        Exception[] unhit = Faults.End();
        await CloseAsync();
        if (!_failures.IsEmpty)
        {
            throw new AggregateException("a node of the test cluster failed unexpectedly", _failures);
        }

        if (unhit is [var first, ..])
        {
            throw first;
        }
    }

    internal bool HasTopic(string name) =>
        _nodes.TrueForAll(node => node.Node is not { } running || running.Image.Topics.TryGet(name, out _));

    internal T ConfigureClient<T>(T options)
        where T : ClientOptions => (Secrets?.Complete(options) ?? options) with
        {
            BootstrapServers = BootstrapServers,
            // These addresses are right, so a client that is created during a restart waits for the nodes.
            BootstrapTimeout = options.BootstrapTimeout == new ClientOptions().BootstrapTimeout
                ? TimeSpan.FromMilliseconds(int.MaxValue)
                : options.BootstrapTimeout,
            Loggers = ReferenceEquals(options.Loggers, NullLoggerFactory.Instance) ? Loggers : options.Loggers,
        };

    internal IObjectStore Wrap(int node, IObjectStore store, TimeProvider time) =>
        _options.WrapStore?.Invoke(node, store, time) ?? store;

    internal void Failed(TestNode node, Exception error) =>
        _failures.Enqueue(new InvalidOperationException($"node {node.Id}: {error.Message}", error));

    internal Task<TestTopic> AddTopicThroughAsync(
        KafkaAdmin admin, string name, int partitions, IReadOnlyDictionary<string, string>? configs) =>
        Deadline.RunAsync(() => $"the topic {name} on every running node", async limit =>
        {
            NewTopic topic = new(name) { Partitions = partitions };
            await admin.Topics.CreateAsync(configs is null ? topic : topic with { Configs = configs }, false, limit);
            await Wait.PollAsync(() => Task.FromResult(HasTopic(name)), limit);
            return Topic(name);
        });

    private Task ExpireAllAsync() => Deadline.RepeatAsync(
        static () => "the members of a crashed service to expire",
        async limit => await Task.WhenAll((await Own.Admin.Groups.ListAsync(cancellation: limit))
            .Select(group => group.Type == GroupType.Share
                ? ShareMembers.RemoveAsync(
                    Own.Admin, group.Id, [.. _nodes.Where(node => node.IsRunning).Select(node => node.Id)], limit)
                : Group(group.Id).ExpireAsync(clientId: null, limit))));

    private async Task CloseAsync()
    {
        _ = _closing.CancelAsync(); // the code that it wakes may block
        await Services.StopAsync();
        await Own.CloseAsync();
        if (_plainProducer.IsValueCreated)
        {
            await _plainProducer.Value.CloseAsync(TimeSpan.Zero);
        }

        _threads.Dispose();
        await Task.WhenAll(_nodes.Select(node => node.KillAsync()));
        Clock.Dispose();
        if (_folder is not null)
        {
            BusyFiles.DeleteTree(_folder);
        }
    }

    private string DirectoryOf(int id) => _folder is null ? "/data" : Path.Combine(_folder, $"{id}");

    private ClientRuntime RuntimeOf(ClientOptions options) => SocketRuntime.Create(options) with { Time = Clock };
}
