using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.History;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>Two producers and a consumer with default options, which use a partition on each broker.</summary>
internal sealed class SteadyClients : ClusterWorkload
{
    private const string Topic = "steady";
    private const string Transactional = "transactional";

    private readonly SimClient _client;
    private readonly SortedSet<int> _slowForwarders = [];
    private bool _isDone;

    public SteadyClients(SimWorld world, IReadOnlyList<ClusterMachine> machines, Action<PartitionId, long> acknowledged)
        : base(world, machines, acknowledged)
    {
        Observer = new CoordinatorProbe(world, NameOf);
        _client = NewClient();
        _client.Start(RunAsync);
    }

    /// <summary>True to check the time that each operation takes.</summary>
    public bool IsTimed { get; init; }

    public override IReplicaObserver Observer { get; }

    public override IEnumerable<(string Property, string What)> Broken() => [];

    protected override IEnumerable<string> PendingWork() => _isDone ? [] : ["the clients"];

    private async Task RunAsync()
    {
        while (!Machines.All(machine => machine.HasStarted))
        {
            await _client.WaitAsync(50, 50);
        }

        SimConnector connector = new(_client);
        await using KafkaAdmin admin = KafkaAdmin.Create(
            new AdminOptions { BootstrapServers = Bootstrap }, connector.Runtime);
        await admin.Topics.CreateAsync(new NewTopic(Topic) { Partitions = Machines.Count, ReplicationFactor = 3 });
        await admin.Topics.CreateAsync(new NewTopic(Transactional) { Partitions = Machines.Count });
        Array.ForEach(NodeIds, node => _client.Start(() => ForwardAsync(node)));
        Task transacting = TransactAsync(connector);
        Task reading = ReadAsync(connector);
        await using KafkaProducer producer = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = Bootstrap }, connector.Runtime);
        foreach (Task writing in NodeIds.Select(index => WriteAsync(producer, index)).ToList())
        {
            await writing;
        }

        await transacting;
        await reading;
        _isDone = true;
    }

    private async Task WriteAsync(KafkaProducer producer, int index)
    {
        for (int count = 0; !IsDraining; count++)
        {
            long startMs = World.Scheduler.NowMs;
            Sent sent = History.Operations.Send(Topic, new(Topic, index), $"{index}-{count}", Guarantees.All);
            RecordMetadata written = await producer.SendAsync(
                new ProducerRecord { Topic = Topic, Partition = index, Value = Encoding.UTF8.GetBytes(sent.Value) });
            sent.Acknowledge(written.Offset);
            Acknowledged(sent.Partition, written.Offset);
            CheckTime(startMs, 2000, "writes resume within 2 s");
            await _client.WaitAsync(20, 200);
        }
    }

    private async Task TransactAsync(SimConnector connector)
    {
        await using KafkaProducer producer = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = Bootstrap, TransactionalId = Transactional }, connector.Runtime);
        await producer.InitTransactionsAsync();
        for (int count = 0; !IsDraining; count++)
        {
            long startMs = World.Scheduler.NowMs;
            int index = Rng.Below(Machines.Count);
            Sent sent = History.Operations.Send(Transactional, new(Transactional, index), $"{count}", Guarantees.All);
            producer.BeginTransaction();
            RecordMetadata written = await producer.SendAsync(
                new() { Topic = Transactional, Partition = index, Value = Encoding.UTF8.GetBytes(sent.Value) });
            await producer.CommitTransactionAsync();
            sent.Acknowledge(written.Offset);
            CheckTime(startMs, 3000, "transactions resume within 3 s");
            await _client.WaitAsync(0, 200);
        }
    }

    private async Task ReadAsync(SimConnector connector)
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            new() { BootstrapServers = Bootstrap, OffsetReset = OffsetReset.Latest }, connector.Runtime);
        consumer.Assign([new TopicPartition(Topic, 0)]);
        for (long lastMs = World.Scheduler.NowMs; !IsDraining;)
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(200));
            CheckTime(lastMs, 3000, "reads resume within 3 s");
            lastMs = fetched.Partitions.Count > 0 ? World.Scheduler.NowMs : lastMs;
        }
    }

    private async Task ForwardAsync(int node)
    {
        while (IsTimed && !IsDraining)
        {
            ListPartitionReassignmentsRequest request = new() { TimeoutMs = 30_000 };
            if (await _client.CallAsync(node, request, 0, "forwarded", TimeSpan.FromSeconds(2)) is null)
            {
                _slowForwarders.Add(node);
            }

            World.Violations.Require(
                _slowForwarders.Count <= 1, "the other brokers reach the controller within 2 s",
                () => $"no response through {string.Join(", ", _slowForwarders)}");
            await _client.WaitAsync(100, 400);
        }
    }

    private void CheckTime(long startMs, int limitMs, string property) => World.Violations.Require(
        !IsTimed || World.Scheduler.NowMs - startMs <= limitMs, property,
        () => $"waited from {startMs} to {World.Scheduler.NowMs} ms");
}
