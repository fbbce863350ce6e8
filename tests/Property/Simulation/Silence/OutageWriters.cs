using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>Writes ten records a second to a partition on each broker, with acks=1 and with acks=all. A writer stays
/// with its leader until a write fails.</summary>
internal sealed class OutageWriters : ClusterWorkload
{
    private const string One = "one";
    private const string All = "all";
    private const int PauseMs = 100;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SimClient _client;
    private int _running = 1;

    public OutageWriters(SimWorld world, IReadOnlyList<ClusterMachine> machines, Action<PartitionId, long> acknowledged)
        : base(world, machines, acknowledged)
    {
        Observer = new CoordinatorProbe(world, NameOf);
        _client = NewClient();
        _client.Start(RunAsync);
    }

    /// <summary>The longest time that a partition may acknowledge nothing, or null for any.</summary>
    public int? LongestStopMs { get; init; }

    public override IReplicaObserver Observer { get; }

    public override IEnumerable<(string Property, string What)> Broken() => [];

    protected override IEnumerable<string> PendingWork() => _running == 0 ? [] : ["the writers"];

    private static ProduceRequest Request(PartitionId partition, string value)
    {
        using RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(1_767_225_600_000, null, Encoding.UTF8.GetBytes(value));
        ProduceRequest.PartitionProduceData data = new()
        {
            Index = partition.Partition,
            Records = batch.Build().ToArray(),
        };
        return new ProduceRequest
        {
            Acks = (short)(partition.Topic == One ? 1 : -1),
            TimeoutMs = 2000,
            TopicData = [new() { Name = partition.Topic, PartitionData = [data] }],
        };
    }

    private async Task RunAsync()
    {
        while (!Machines.All(machine => machine.HasStarted))
        {
            await _client.WaitAsync(50, 50);
        }

        await using KafkaAdmin admin = KafkaAdmin.Create(
            new AdminOptions { BootstrapServers = Bootstrap }, new SimConnector(_client).Runtime);
        foreach (string topic in (string[])[One, All])
        {
            await admin.Topics.CreateAsync(new NewTopic(topic) { Partitions = Machines.Count, ReplicationFactor = 3 });
            _running += NodeIds.Length;
            Array.ForEach(NodeIds, index => _client.Start(() => WriteAsync(new PartitionId(topic, index))));
        }

        _running--;
    }

    private async Task WriteAsync(PartitionId partition)
    {
        int leader = LeaderOf(partition);
        long lastMs = World.Scheduler.NowMs;
        for (int count = 0; !IsDraining; count++)
        {
            Sent sent = History.Operations.Send($"{partition}", partition, $"{partition}-{count}", Guarantees.Durable);
            IApiMessage? response = await _client.CallAsync(
                leader, Request(partition, sent.Value), 7, $"{partition}", WriteTimeout);
            if (response is ProduceResponse
                { Responses: [{ PartitionResponses: [{ ErrorCode: ErrorCode.None } result] }] })
            {
                sent.Acknowledge(result.BaseOffset);
                lastMs = World.Scheduler.NowMs;
            }
            else
            {
                leader = LeaderOf(partition);
            }

            World.Violations.Require(
                World.Scheduler.NowMs - lastMs <= (LongestStopMs ?? int.MaxValue), "writes continue",
                () => $"{partition} has acknowledged nothing since {lastMs} ms");
            await _client.WaitAsync(PauseMs, PauseMs);
        }

        _running--;
    }

    private int LeaderOf(PartitionId id) => Math.Max(
        0,
        Machines.Select(machine => machine.Image).MaxBy(image => image?.Provenance.EndOffset)?.Topics
            .Partition(id.Topic, id.Partition)?.Leader ?? 0);
}
