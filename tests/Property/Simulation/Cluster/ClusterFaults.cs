using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>
/// The fault model of a cluster with 3 replicas and min.insync.replicas=2. Any processes may die at any time. In a
/// durable run, any machines may also lose power at any time. Acknowledged records may vanish from only one machine: by
/// flipped bits, or by a power loss in a run that is not durable. That happens while all ISRs are full and no link is
/// cut, and no other fault follows until the machine has rejoined every ISR.
/// </summary>
/// <param name="machines">The machines, indexed by id.</param>
/// <param name="brokerCount">The first machines are brokers; those after them are controllers only.</param>
internal sealed class ClusterFaults(SimWorld world, IReadOnlyList<ClusterMachine> machines, int brokerCount)
    : IFaultTarget
{
    private ClusterMachine? _recovering;
    private long _brokerEpochAtLoss;

    public IReadOnlyList<SimMachine> Machines => machines;

    public bool IsRecovering
    {
        get
        {
            if (_recovering is { } machine && HasRecovered(machine))
            {
                _recovering = null;
            }

            return _recovering is not null;
        }
    }

    /// <summary>The machine that lost power and is not back in every ISR; -1 when there is none.</summary>
    public int RecoveringId => IsRecovering ? _recovering!.Id : -1;

    /// <summary>The newest image that any running node has.</summary>
    public MetadataImage? Newest => machines.Select(machine => machine.Image)
        .Where(image => image is not null)
        .MaxBy(image => image!.Provenance.EndOffset);

    public SimMachine? Find(Target role)
    {
        ClusterMachine? controller = machines.FirstOrDefault(machine => machine.QuorumView?.IsLeader == true);
        if (role == Target.ActiveController)
        {
            return controller;
        }

        string? internalTopic = role switch
        {
            Target.GroupCoordinator => InternalTopic.Offsets,
            Target.TransactionCoordinator => InternalTopic.Transactions,
            _ => null,
        };
        PartitionRegistration? partition = Newest?.Topics.ById.Values
            .Where(topic => internalTopic is null || topic.Name == internalTopic)
            .SelectMany(topic => topic.Partitions.Values).FirstOrDefault(found => found.Leader >= 0);
        int id = partition switch
        {
            null => -1,
            _ when role is Target.PartitionLeader or Target.GroupCoordinator or Target.TransactionCoordinator =>
                partition.Leader,
            _ => Array.Find(partition.Isr, member => member != partition.Leader),
        };
        return id < 0 ? controller : machines[id];
    }

    public bool MayLoseAllMachines => world.IsDurable;

    public bool MayLoseMachine(SimMachine machine) => world.IsDurable || IsHealthy();

    public bool MayLoseRecords(SimMachine machine) => IsHealthy();

    private bool IsHealthy() =>
        Newest is { } image
        && machines.All(other => other.HasStarted && !other.IsStopping && other.Disk.Missing is null
            && (other.Id >= brokerCount || image.Cluster.IsActive(other.Id)))
        && !world.Network.IsAnyBlocked
        && image.Topics.ById.Values.All(topic =>
            topic.Partitions.Values.All(partition => partition.Isr.Length == partition.Replicas.Length));

    public void HasLostPower(SimMachine machine)
    {
        if (!world.IsDurable)
        {
            HasLostRecords(machine);
        }
    }

    public void HasLostRecords(SimMachine machine)
    {
        _recovering = (ClusterMachine)machine;
        _brokerEpochAtLoss = Newest?.Cluster.Broker(machine.Id)?.Epoch ?? -1;
    }

    private bool HasRecovered(ClusterMachine machine) =>
        machine.HasStarted
        && (machine.Id >= brokerCount || IsBack(machine));

    private bool IsBack(ClusterMachine machine) =>
        Newest is { } image
        && image.Cluster.Broker(machine.Id) is { IsFenced: false } broker
        && broker.Epoch > _brokerEpochAtLoss
        && image.Topics.ById.Values.All(topic => topic.Partitions.Values.All(partition =>
            !partition.Replicas.Contains(machine.Id) || partition.Isr.Contains(machine.Id)));
}
