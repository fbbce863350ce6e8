using KRaftSharp.History;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Trims;

/// <summary>An administrator who reassigns replicas, and a producer and a <see cref="Trimmer"/> for each
/// partition.</summary>
internal sealed class TrimClients : IClusterWorkload
{
    private const int FirstClientId = 100;
    private const int LongestPauseMs = 400;

    private readonly SimWorld _world;
    private readonly int[] _nodeIds;
    private readonly ModelAdmin _admin;
    private readonly List<(ModelProducer Producer, Trimmer Trimmer)> _partitions = [];
    private int _nextClientId = FirstClientId;

    public TrimClients(
        SimWorld world, ClusterSetup setup, IReadOnlyList<ClusterMachine> machines,
        Action<PartitionId, long> acknowledged)
    {
        _world = world;
        _nodeIds = [.. machines.Select(machine => machine.Id)];
        (SimClient client, ClusterView view) = NewClient();
        _admin = new ModelAdmin(client, view, History, replicationFactor: 3)
        {
            PartitionCreated = partition => Add(partition, setup, machines, acknowledged),
            NodeIds = _nodeIds,
        };
        client.Start(_admin.RunAsync);
    }

    public ClientHistory History { get; } = new();

    public IReplicaObserver? Observer => null;

    public bool AreDone => _admin.IsDone && _partitions.TrueForAll(each => each.Producer.IsDone && each.Trimmer.IsDone);

    public string Waiting => string.Join(
        "; ",
        _partitions.Where(each => !each.Producer.IsDone).Select(each => each.Producer.State)
            .Concat(_partitions.Where(each => !each.Trimmer.IsDone).Select(each => each.Trimmer.State))
            .Prepend($"admin: {_admin.State}"));

    public void Drain()
    {
        _admin.IsStopping = true;
        _partitions.ForEach(each => each.Producer.IsDraining = each.Trimmer.IsStopping = true);
    }

    public void Conclude()
    {
    }

    public IEnumerable<(string Property, string What)> Broken() =>
        _partitions.SelectMany(each => each.Trimmer.Broken());

    private void Add(
        PartitionId partition, ClusterSetup setup, IReadOnlyList<ClusterMachine> machines,
        Action<PartitionId, long> acknowledged)
    {
        (SimClient trimming, ClusterView trimmingView) = NewClient();
        string[] directories = [ClusterSetup.Directory, setup.SecondDirectory!];
        Trimmer trimmer = new(trimming, trimmingView, partition, directories, machines)
        {
            IsStopping = _admin.IsStopping,
        };
        (SimClient client, ClusterView view) = NewClient();
        ModelProducer producer = new(client, view, History, partition, acks: -1, isIdempotent: false)
        {
            Acknowledged = (_, lastOffset) =>
            {
                trimmer.LastAcknowledged = lastOffset;
                acknowledged(partition, lastOffset);
            },
            IsDraining = _admin.IsStopping,
            LongestPauseMs = LongestPauseMs,
        };
        _partitions.Add((producer, trimmer));
        client.Start(producer.RunAsync);
        trimming.Start(trimmer.RunAsync);
    }

    private (SimClient Client, ClusterView View) NewClient()
    {
        SimClient client = new(_world, _nextClientId++, ClusterSetup.BrokerPort);
        return (client, new ClusterView(client, _nodeIds));
    }
}
