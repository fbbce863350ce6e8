using KRaftSharp.History;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Recovery;

/// <summary>A cluster with one topic and its producers, whose machines may lose any records at any time. The metadata
/// has a disk of its own, because a quorum needs voters that keep what they have flushed.</summary>
internal sealed class RecoveryCluster : IFaultTarget
{
    public const string Topic = "kept";
    public const int PartitionCount = 3;
    public const string LogDirectory = "/logs";
    private const int HealedMs = 90_000;

    private readonly SimWorld _world;
    private readonly ClusterSetup _setup;
    private readonly ClusterMachine[] _machines;
    private readonly ClusterFaults _roles;
    private readonly FaultInjector _faults;
    private readonly ClientHistory _history = new();
    private readonly DeletionChecker _deletions;
    private readonly List<ModelProducer> _producers = [];
    private bool _isDraining;

    /// <param name="flushes">True for flush.messages=1.</param>
    public RecoveryCluster(SimWorld world, bool flushes, MetadataVersion? version = null)
    {
        _world = world;
        _setup = new ClusterSetup(world, mayPart: true)
        {
            FirstVersion = version,
            Prepare = process => FormatNewDisk(process, _setup!),
            More = new Dictionary<string, string>
            {
                ["metadata.log.dir"] = ClusterSetup.Directory,
                ["log.dirs"] = LogDirectory,
                ["log.flush.interval.messages"] = flushes ? "1" : "1000000",
                ["kraftsharp.acks.leader.only"] = "true",
            },
        };
        _machines = [.. Enumerable.Range(0, _setup.MachineCount).Select(id => new ClusterMachine(world, id, _setup))];
        _roles = new ClusterFaults(world, _machines, _setup.BrokerCount);
        _faults = new FaultInjector(world, this);
        _deletions = new DeletionChecker(_history, world.Violations);
        world.Scheduler.Ran = context =>
        {
            if (context.NodeId >= 0 && context.NodeId < _machines.Length && _machines[context.NodeId].IsRunning)
            {
                _deletions.Inspect(_machines[context.NodeId]);
            }
        };
        Array.ForEach(_machines, machine => machine.Start());
        _faults.Schedule();
        SimClient admin = NewClient(100, out ClusterView view);
        admin.Start(() => CreateTopicAsync(admin, view));
    }

    public IReadOnlyList<SimMachine> Machines => _machines;

    public int AcknowledgedCount => _history.AcknowledgedCount;

    /// <summary>The partitions in the newest metadata of any running node.</summary>
    public IReadOnlyList<PartitionRegistration> Partitions =>
        _roles.Newest?.Topics.TryGet(Topic, out TopicImage? topic) == true ? [.. topic.Partitions.Values] : [];

    public bool MayLoseAllMachines => true;

    public bool IsRecovering => false;

    public static void ReplaceDisk(SimMachine machine) => Delete(machine, LogDirectory);

    public static void LoseFolder(SimMachine machine, int partition) =>
        Delete(machine, $"{LogDirectory}/{Topic}-{partition}");

    public static void FormatNewDisk(SimProcess process, ClusterSetup setup)
    {
        if (!process.Storage.FileExists($"{LogDirectory}/meta.properties"))
        {
            process.Storage.CreateDirectory(LogDirectory);
            new MetaProperties(setup.ClusterId, process.NodeId, process.Rng.NextUuid())
                .Write(process.Storage, LogDirectory);
        }
    }

    public SimMachine? Find(Target role) => _roles.Find(role);

    public bool MayLoseMachine(SimMachine machine) => true;

    public void HasLostPower(SimMachine machine)
    {
    }

    public void CutPower(Prng random) => Array.ForEach(
        _machines, machine => machine.KillMachine((CrashLoss)random.Below(Enum.GetValues<CrashLoss>().Length)));

    /// <summary>Starts all machines. With every replica present, the cluster must need no operator.</summary>
    public void HealAndCheck()
    {
        if (_world.Violations.Found.Count > 0)
        {
            return;
        }

        _faults.HealAll();
        _isDraining = true;
        _producers.ForEach(producer => producer.IsDraining = true);
        long untilMs = _world.Scheduler.NowMs + HealedMs;
        for (long atMs = _world.Scheduler.NowMs; atMs < untilMs && WhatIsMissing().Length > 0; atMs += 100)
        {
            _world.RunUntil(atMs);
        }

        string missing = WhatIsMissing();
        _world.Violations.Require(missing.Length == 0, "a healed cluster finishes what is under way", () => missing);
        _deletions.Conclude(_machines);
    }

    /// <summary>Counts the acknowledged records that the leaders lack.</summary>
    public int CountLost() => _deletions.CountLost(_machines);

    private static void Delete(SimMachine machine, string directory)
    {
        machine.Disk.Change(tree => tree.DeleteDirectory(directory));
        machine.Disk.SyncNames();
    }

    private SimClient NewClient(int id, out ClusterView view)
    {
        SimClient client = new(_world, id, ClusterSetup.BrokerPort);
        view = new ClusterView(client, [.. Enumerable.Range(0, _setup.BrokerCount)]);
        return client;
    }

    private async Task CreateTopicAsync(SimClient admin, ClusterView view)
    {
        CreateTopicsRequest request = new()
        {
            TimeoutMs = 2000,
            Topics = [new() { Name = Topic, NumPartitions = PartitionCount, ReplicationFactor = 3 }],
        };
        while (await admin.CallAsync(view.AnyNode(), request, 7) is not CreateTopicsResponse
            { Topics: [{ ErrorCode: ErrorCode.None or ErrorCode.TopicAlreadyExists }] })
        {
            await admin.WaitAsync(50, 100);
        }

        for (int index = 0; index < PartitionCount; index++)
        {
            // Writes with acks=1 give the replicas tails that differ.
            StartProducer(index, acks: -1, longestPauseMs: 150);
            StartProducer(index, acks: 1, longestPauseMs: 600);
        }
    }

    private void StartProducer(int index, short acks, int longestPauseMs)
    {
        SimClient client = NewClient(101 + _producers.Count, out ClusterView view);
        ModelProducer producer = new(client, view, _history, new PartitionId(Topic, index), acks, isIdempotent: false)
        {
            IsDurable = acks == -1,
            IsDraining = _isDraining,
            LongestPauseMs = longestPauseMs,
        };
        _producers.Add(producer);
        client.Start(producer.RunAsync);
    }

    private string WhatIsMissing()
    {
        if (Array.Find(_machines, machine => !machine.HasStarted || machine.IsStopping) is { } down)
        {
            return $"node {down.Id} does not serve";
        }

        if (_producers.Count == 0 || !_roles.Newest!.Topics.TryGet(Topic, out TopicImage? topic))
        {
            return "the topic is not created";
        }

        return _machines
            .SelectMany(machine => topic.Partitions.Keys.Select(
                index => ClusterConvergence.Missing(machine, topic, index, _machines)))
            .Concat(_producers.Where(producer => !producer.IsDone).Select(producer => producer.State))
            .FirstOrDefault(missing => missing.Length > 0) ?? "";
    }
}
