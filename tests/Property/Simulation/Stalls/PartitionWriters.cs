using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.History;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Stalls;

/// <summary>A producer with the default timeouts for each partition of the topics "all" (acks=all) and "one" (acks=1).
/// </summary>
internal sealed class PartitionWriters : ClusterWorkload
{
    private const string AllAcks = "all";
    private const string LeaderAcks = "one";

    private readonly SimClient _client;
    private readonly Dictionary<PartitionId, List<long>> _acknowledgedAtMs = [];
    private bool _isDone;

    public PartitionWriters(
        SimWorld world, IReadOnlyList<ClusterMachine> machines, Action<PartitionId, long> acknowledged)
        : base(world, machines, acknowledged)
    {
        Observer = new CoordinatorProbe(world, NameOf);
        Partitions =
            [.. from topic in (string[])[AllAcks, LeaderAcks] from id in NodeIds select new PartitionId(topic, id)];
        _client = NewClient();
        _client.Start(RunAsync);
    }

    public IReadOnlyList<PartitionId> Partitions { get; }

    /// <summary>Records with acks=1 that are sent before this time must not be lost.</summary>
    public long PromisesLeaderAcksUntilMs { get; set; }

    public override IReplicaObserver Observer { get; }

    public override IEnumerable<(string Property, string What)> Broken() => [];

    /// <summary>Returns the longest time without an acknowledgement, from a time until now.</summary>
    public long LongestStopMs(PartitionId partition, long fromMs)
    {
        long[] times = [fromMs, .. _acknowledgedAtMs[partition].Where(at => at > fromMs), World.Scheduler.NowMs];
        return times.Zip(times.Skip(1), static (earlier, later) => later - earlier).Max();
    }

    protected override IEnumerable<string> PendingWork() => _isDone ? [] : ["the writers"];

    private async Task RunAsync()
    {
        while (!Machines.All(machine => machine.HasStarted))
        {
            await _client.WaitAsync(50, 50);
        }

        SimConnector connector = new(_client);
        await using KafkaAdmin admin = KafkaAdmin.Create(
            new AdminOptions { BootstrapServers = Bootstrap }, connector.Runtime);
        foreach (string topic in (string[])[AllAcks, LeaderAcks])
        {
            await CreateAsync(admin, topic);
        }

        foreach (Task writing in Partitions.Select(partition => WriteAsync(connector, partition)).ToList())
        {
            await writing;
        }

        _isDone = true;
    }

    private async Task CreateAsync(KafkaAdmin admin, string topic)
    {
        while (!Machines.Any(machine => machine.Image?.Topics.Partition(topic, 0) is not null))
        {
            try
            {
                await admin.Topics.CreateAsync(new NewTopic(topic) { Partitions = Machines.Count });
            }
            catch (KafkaException)
            {
                // The network lost the response, or too few brokers are unfenced.
            }

            await _client.WaitAsync(50, 50);
        }
    }

    private async Task WriteAsync(SimConnector connector, PartitionId partition)
    {
        bool isAll = partition.Topic == AllAcks;
        List<long> times = _acknowledgedAtMs[partition] = [];
        await using KafkaProducer producer = KafkaProducer.Create(
            new ProducerOptions
            {
                BootstrapServers = Bootstrap,
                Acks = isAll ? Acks.All : Acks.Leader,
                EnableIdempotence = isAll,
            },
            connector.Runtime);
        for (int count = 0; !IsDraining; count++)
        {
            Guarantees ofLeader = World.Scheduler.NowMs < PromisesLeaderAcksUntilMs ? Guarantees.Durable : default;
            Sent sent = History.Operations.Send(
                $"{partition}", partition, $"{partition}-{count}", isAll ? Guarantees.All : ofLeader);
            RecordMetadata written = await producer.SendAsync(new ProducerRecord
            {
                Topic = partition.Topic,
                Partition = partition.Partition,
                Value = Encoding.UTF8.GetBytes(sent.Value),
            });
            sent.Acknowledge(written.Offset);
            times.Add(World.Scheduler.NowMs);
            if (isAll)
            {
                Acknowledged(partition, written.Offset);
            }

            await _client.WaitAsync(100, 400);
        }
    }
}
