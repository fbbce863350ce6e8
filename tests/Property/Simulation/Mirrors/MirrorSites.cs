using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>Two clusters of three nodes in one network. Faults hit the machines of both.</summary>
internal sealed class MirrorSites : IFaultTarget
{
    private const int Size = 3;

    private readonly SimWorld _world;
    private readonly ClusterMachine[] _all;
    private int _nextClientId = 100;
    private int _cuts;

    public MirrorSites(SimWorld world, MirrorPlan plan)
    {
        _world = world;
        MayLoseAllMachines = plan.LosesRecords;
        Dictionary<string, string> more = new()
        {
            ["transaction.partition.verification.enable"] = "false",
            ["log.retention.check.interval.ms"] = "2000",
            ["log.cleaner.backoff.ms"] = "1000",
            ["log.cleaner.min.cleanable.ratio"] = "0.01",
            ["log.message.timestamp.after.max.ms"] = "86400000",
        };
        ClusterSetup ours = new(world) { More = more };

        // A source that flushes each record would lose none in a blackout.
        Dictionary<string, string> ofSource =
            plan.LosesRecords ? new(more) { ["log.flush.interval.messages"] = $"{long.MaxValue}" } : more;
        ClusterSetup theirs = new(world, firstId: Size) { More = ofSource };
        SourceClusterId = theirs.ClusterId;
        _all =
        [
            .. Enumerable.Range(0, 2 * Size).Select(id => new ClusterMachine(world, id, id < Size ? ours : theirs)
            {
                NewSource = process => new SimSource(process.Transport, plan.IsOldSource),
            }),
        ];

        // A fault names one of the first five machines.
        Machines = world.Rng.Below(2) == 0 ? _all : [.. _all.Reverse()];
    }

    public IReadOnlyList<SimMachine> Machines { get; }

    public ClusterMachine[] Ours => _all[..Size];

    public ClusterMachine[] Source => _all[Size..];

    public string SourceClusterId { get; }

    public bool MayLoseAllMachines { get; }

    public bool IsRecovering => false;

    public static MetadataImage ImageOf(ClusterMachine[] site) =>
        site.Select(machine => machine.Image).OfType<MetadataImage>().MaxBy(image => image.Provenance.EndOffset)
        ?? MetadataImage.Empty;

    /// <summary>Returns the replica that claims the highest leader epoch, or null.</summary>
    public static Partition? LeaderOf(ClusterMachine[] site, TopicPartition name) => site
        .Where(machine => machine.IsRunning && !machine.IsStopping && !machine.Disk.HasFailed)
        .Select(machine => machine.Node?.Replicas?.Get(name)).Where(partition => partition?.View.IsLeader == true)
        .MaxBy(partition => partition!.View.LeaderEpoch);

    public SimMachine? Find(Target role)
    {
        ClusterMachine[] site = role == Target.PartitionFollower ? Source : Ours;
        return role == Target.ActiveController
            ? Array.Find(site, machine => machine.QuorumView?.IsLeader == true)
            : Array.Find(site, machine => machine.Id == ImageOf(site).Topics.Partition(MirrorPlan.Plain, 0)?.Leader);
    }

    public bool MayLoseMachine(SimMachine machine) => MayLoseAllMachines;

    public void HasLostPower(SimMachine machine)
    {
    }

    public SimClient NewClient(ClusterMachine[] site, out ClusterView view)
    {
        SimClient client = new(_world, _nextClientId++, ClusterSetup.BrokerPort);
        view = new ClusterView(client, [.. site.Select(machine => machine.Id)]);
        return client;
    }

    public void CutBetween(int durationMs)
    {
        _cuts++;
        Block(true);
        _world.After(durationMs, () => Block(--_cuts > 0));

        void Block(bool isBlocked)
        {
            foreach ((int ours, int theirs) in Ours.SelectMany(_ => Source, (one, other) => (one.Id, other.Id)))
            {
                _world.Network.Link(ours, theirs).IsBlocked = _world.Network.Link(theirs, ours).IsBlocked = isBlocked;
            }
        }
    }

    /// <summary>Describes a replica that is not in sync, or returns null.</summary>
    public string? FindUnsettled() => Array.Find(_all, machine => !machine.HasStarted || machine.IsStopping) is { } down
        ? $"node {down.Id} does not serve"
        : (from site in (ClusterMachine[][])[Ours, Source]
           from topic in ImageOf(site).Topics.ById.Values
           from index in topic.Partitions.Keys
           from machine in site
           select ClusterConvergence.Missing(machine, topic, index, _all)).FirstOrDefault(text => text.Length > 0);
}
