using System.Collections.Concurrent;
using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing.Nodes;
using KRaftSharp.Testing.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Testing;

/// <summary>An in-process Kafka cluster for tests. Its real brokers listen on free loopback ports.</summary>
/// <remarks>
/// <code>
/// await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
/// await cluster.CreateTopicAsync("orders", partitions: 3);
/// await using KafkaProducer producer = cluster.CreateProducer();
/// await cluster.Nodes[0].KillAsync();
/// await cluster.Clock.AdvanceAsync(TimeSpan.FromSeconds(45));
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
    private KafkaProducer? _producer;

    private KafkaTestCluster(TestClusterOptions options)
    {
        _options = options;
        Secrets = options.Secure ? new ClusterSecrets() : null;
        Clock = new TestClock(options.StartTime ?? DateTimeOffset.UtcNow);
        RemoteStore = new MemoryStore(Clock);
        ClusterId = new Prng((ulong)Random.Shared.NextInt64()).NextUuid().ToString();
        _folder = options.Storage == TestStorage.Disk
            ? Directory.CreateTempSubdirectory("kraftsharp-test-").FullName
            : null;
        foreach (NodeConfig config in NodeSetup.Configs(options, DirectoryOf, Secrets))
        {
            foreach (ListenerAddress listener in config.Listeners)
            {
                _network.Register(listener.Port, config.NodeId);
            }

            _nodes.Add(new TestNode(this, config, _folder is null ? new MemoryStorage() : new DiskStorage(), _network));
        }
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
    public TestFaults Faults { get; } = new();

    /// <summary>The node that leads the metadata quorum; null while there is none.</summary>
    public TestNode? Controller => _nodes.Find(
        node => node.Node is { } running && running.Quorum.Leader.LeaderId == node.Id);

    /// <summary>The users, ACLs and certificate authority.</summary>
    /// <exception cref="InvalidOperationException"><see cref="TestClusterOptions.Secure"/> is not set.</exception>
    public TestSecurity Security => new(
        this, Secrets ?? throw new InvalidOperationException("the cluster was started without Secure = true"));

    internal ClusterSecrets? Secrets { get; }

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

    /// <summary>Creates a topic and waits until it is in the metadata of every running node.</summary>
    public async Task CreateTopicAsync(
        string name, int partitions = 1, IReadOnlyDictionary<string, string>? configs = null)
    {
        await using KafkaAdmin admin = CreateAdmin();
        NewTopic topic = new(name) { Partitions = partitions };
        await admin.Topics.CreateAsync(configs is null ? topic : topic with { Configs = configs });
        await Wait.UntilAsync(() => _nodes.TrueForAll(
            node => node.Node is not { } running || running.Image.Topics.TryGet(name, out _)));
    }

    /// <summary>Sends a record with a UTF-8 key and value, and waits for its acknowledgement.</summary>
    public async Task<RecordMetadata> ProduceAsync(string topic, string? key, string? value)
    {
        _producer ??= CreateProducer();
        return await _producer.SendAsync(new ProducerRecord { Topic = topic, Key = Bytes(key), Value = Bytes(value) });
    }

    /// <summary>Returns all current records of a topic, sorted by partition and offset.</summary>
    /// <param name="isolation">The consumer options, for example to set the isolation level.</param>
    public async Task<IReadOnlyList<TestRecord>> ReadAllAsync(string topic, ConsumerOptions? isolation = null)
    {
        await using KafkaConsumer consumer = CreateConsumer(isolation);
        TopicView view = await consumer.TopicAsync(topic);
        TopicPartition[] partitions = [.. view.Partitions.Select(entry => new TopicPartition(topic, entry.Index))];

        // The last stable offset could still be before a transaction that has just been committed.
        await using KafkaConsumer lookup = CreateConsumer(
            (isolation ?? new()) with { IsolationLevel = IsolationLevel.ReadUncommitted });
        IReadOnlyDictionary<TopicPartition, OffsetAndTimestamp> ends = await lookup.EndOffsetsAsync(partitions);
        consumer.Assign(partitions);
        foreach (TopicPartition partition in partitions)
        {
            consumer.SeekToBeginning(partition);
        }

        List<TestRecord> records = [];
        while (partitions.Any(partition => (consumer.Position(partition) ?? -1) < ends[partition].Offset))
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(100));
            foreach (PartitionRecords part in fetched.Partitions)
            {
                foreach (RecordView record in part)
                {
                    records.Add(new TestRecord(
                        part.Partition.Partition, record.Offset, Text(record.HasKey, record.Key),
                        Text(record.HasValue, record.Value)));
                }
            }
        }

        return [.. records.OrderBy(record => record.Partition).ThenBy(record => record.Offset)];
    }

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

    /// <summary>Kills the nodes and deletes their data.</summary>
    /// <exception cref="AggregateException">A node failed unexpectedly during the test.</exception>
    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        if (!_failures.IsEmpty)
        {
            throw new AggregateException("a node of the test cluster failed unexpectedly", _failures);
        }
    }

    internal IObjectStore Wrap(int node, IObjectStore store, TimeProvider time) =>
        _options.WrapStore?.Invoke(node, store, time) ?? store;

    internal void Failed(TestNode node, Exception error) =>
        _failures.Enqueue(new InvalidOperationException($"node {node.Id}: {error.Message}", error));

    private async Task CloseAsync()
    {
        if (_producer is not null)
        {
            await _producer.CloseAsync(TimeSpan.Zero);
        }

        await Task.WhenAll(_nodes.Select(node => node.KillAsync()));
        Clock.Dispose();
        if (_folder is not null)
        {
            BusyFiles.DeleteTree(_folder);
        }
    }

    private string DirectoryOf(int id) => _folder is null ? "/data" : Path.Combine(_folder, $"{id}");

    private T ConfigureClient<T>(T options)
        where T : ClientOptions => (Secrets?.Complete(options) ?? options) with
        {
            BootstrapServers = BootstrapServers,
            // These addresses are right, so a client that is created during a restart waits for the nodes.
            BootstrapTimeout = options.BootstrapTimeout == new ClientOptions().BootstrapTimeout
                ? TimeSpan.FromMilliseconds(int.MaxValue)
                : options.BootstrapTimeout,
            Loggers = ReferenceEquals(options.Loggers, NullLoggerFactory.Instance) ? Loggers : options.Loggers,
        };

    private ClientRuntime RuntimeOf(ClientOptions options) => SocketRuntime.Create(options) with { Time = Clock };

    private static ReadOnlyMemory<byte>? Bytes(string? text) =>
        text is null ? null : (ReadOnlyMemory<byte>?)Encoding.UTF8.GetBytes(text);

    private static string? Text(bool isThere, ReadOnlySpan<byte> bytes) =>
        isThere ? Encoding.UTF8.GetString(bytes) : null;
}
