using KRaftSharp.History;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Routine;

/// <summary>The operator, the groups and transactions of <see cref="CoordinatorClients"/>, and a producer for each
/// partition of the operator's topics, whose pauses are watched.</summary>
internal sealed class RoutineClients : IClusterWorkload
{
    /// <summary>The longest time between two acknowledgements. It includes the producer's own pauses of up to half a
    /// second, and an election of the controller.</summary>
    private const int MaxPauseMs = 3000;

    private const int CheckMs = 100;

    private readonly SimWorld _world;
    private readonly IReadOnlyList<ClusterMachine> _machines;
    private readonly CoordinatorClients _coordinated;
    private readonly RoutineWork _work;
    private readonly List<Writer> _writers = [];
    private int _nextClientId = 500;

    public RoutineClients(
        SimWorld world, IReadOnlyList<ClusterMachine> machines, Action<PartitionId, long> acknowledged)
    {
        (_world, _machines) = (world, machines);
        _coordinated = new CoordinatorClients(world, machines, acknowledged);
        (SimClient client, ClusterView view) = NewClient();
        _work = new RoutineWork(client, view, machines, AddWriter);
        client.Start(_work.RunAsync);
        world.After(CheckMs, CheckPauses);
    }

    public ClientHistory History => _coordinated.History;

    public IReplicaObserver? Observer => _coordinated.Observer;

    public bool AreDone => _work.IsDone && _coordinated.AreDone && _writers.TrueForAll(one => one.Producer.IsDone);

    public string Waiting => string.Join("; ", _writers.Where(one => !one.Producer.IsDone)
        .Select(one => one.Producer.State).Append(_coordinated.Waiting).Append($"the operator {_work.State}"));

    public void Drain()
    {
        _coordinated.Drain();
        _work.IsStopping = true;
        _writers.ForEach(writer => writer.Producer.IsDraining = true);
    }

    public void Conclude() => _coordinated.Conclude();

    public IEnumerable<(string Property, string What)> Broken() => _coordinated.Broken();

    private void CheckPauses()
    {
        long nowMs = _world.Scheduler.NowMs;
        foreach (Writer writer in _writers.Where(one => !one.Producer.IsDone))
        {
            PartitionRegistration? partition =
                _work.Image?.Topics.Partition(writer.Partition.Topic, writer.Partition.Partition);
            if (partition is not null && LacksReplica(partition))
            {
                writer.ServedAtMs = nowMs;
            }

            _world.Violations.Require(
                nowMs - writer.ServedAtMs <= MaxPauseMs, "a partition whose replicas run takes writes",
                () => $"{writer.Producer.State}; {partition}; the operator {_work.State}");
        }

        _world.After(CheckMs, CheckPauses);
    }

    /// <summary>True if a node is restarting that the partition cannot spare. With three replicas it can spare one.
    /// </summary>
    private bool LacksReplica(PartitionRegistration partition) =>
        partition.Replicas.Except(partition.AddingReplicas).ToArray() is { Length: < 3 } settled
        && settled.Any(id => !_machines[id].HasStarted || _machines[id].IsStopping);

    private void AddWriter(PartitionId partition)
    {
        (SimClient client, ClusterView view) = NewClient();
        Writer? writer = null;
        ModelProducer producer = new(client, view, History, partition, acks: -1, isIdempotent: true)
        {
            Acknowledged = (_, _) => writer!.ServedAtMs = _world.Scheduler.NowMs,
            IsDraining = _work.IsStopping,
            LongestPauseMs = 200,
        };
        _writers.Add(writer = new Writer(partition, producer) { ServedAtMs = _world.Scheduler.NowMs });
        client.Start(producer.RunAsync);
    }

    private (SimClient Client, ClusterView View) NewClient()
    {
        SimClient client = new(_world, _nextClientId++, ClusterSetup.BrokerPort);
        return (client, new ClusterView(client, [.. _machines.Select(machine => machine.Id)]));
    }

    private sealed record Writer(PartitionId Partition, ModelProducer Producer)
    {
        public long ServedAtMs { get; set; }
    }
}
