using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Recovery;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Damage;

/// <summary>Three nodes with a plain, a compacted and a tiered topic, whose files may be damaged. The metadata has a
/// disk of its own.</summary>
internal sealed class DamageCluster
{
    public const int NodeCount = 3;
    public const string Repairs = "after damage on one node, all replicas have all acknowledged records";
    public const string ShowsDamage = "the health is not Green while a node knows of damage";
    public const string SparesIntact = "an intact replica never gives up its copy";

    private const int StepMs = 100;
    private const int StageMs = 90_000;

    private readonly SimWorld _world;
    private readonly ClusterSetup _setup;
    private readonly CheckedTopic[] _topics;

    /// <param name="onlyTopic">A topic in place of the three.</param>
    public DamageCluster(SimWorld world, int minIsr = 2, long reserveBytes = 0, CheckedTopic? onlyTopic = null)
    {
        _world = world;
        _setup = new ClusterSetup(world)
        {
            Prepare = process => RecoveryCluster.FormatNewDisk(process, _setup!),
            More = new Dictionary<string, string>
            {
                ["metadata.log.dir"] = ClusterSetup.Directory,
                ["log.dirs"] = RecoveryCluster.LogDirectory,
                ["kraftsharp.disk.reserve.bytes"] = $"{reserveBytes}",
                ["kraftsharp.log.scan.interval.ms"] = "5000",
                ["log.cleaner.backoff.ms"] = "1500",
                ["log.retention.check.interval.ms"] = "1000",
                ["leader.imbalance.check.interval.seconds"] = "4",
                ["transaction.partition.verification.enable"] = "false",
                ["remote.log.storage.system.enable"] = "true",
                ["remote.log.manager.task.interval.ms"] = "1000",
                ["rlmm.config.remote.log.metadata.topic.num.partitions"] = "1",
            },
        };
        MemoryStore store = new(new SimTimeProvider(world.Scheduler, world.Scheduler.World, TimeSpan.Zero, 0));
        Machines =
        [
            .. Enumerable.Range(0, NodeCount)
                .Select(id => new ClusterMachine(world, id, _setup) { NewStore = _ => store }),
        ];
        _topics = onlyTopic is not null ? [onlyTopic] :
        [
            new(NewClient(100), "plain", $"min.insync.replicas={minIsr}"),
            new(NewClient(101), "compacted", "cleanup.policy=compact", "delete.retention.ms=2000",
                "min.cleanable.dirty.ratio=0"),
            new(NewClient(102), "tiered", "remote.storage.enable=true", "local.retention.bytes=3000"),
        ];
        Array.ForEach(Machines, machine => machine.Start());
        Array.ForEach(_topics, topic => topic.Client.Start(topic.WriteAsync));
    }

    public ClusterMachine[] Machines { get; }

    /// <summary>The only machine that may lose records, or null if a test does not say.</summary>
    public ClusterMachine? Bad { get; set; }

    public int AcknowledgedCount => _topics.Sum(topic => topic.AcknowledgedCount);

    public static List<string> StraysOf(ClusterMachine machine) =>
        [.. machine.Disk.Now.Directories.Where(name => name.EndsWith("-stray", StringComparison.Ordinal))];

    /// <summary>Reads all of a node's logs, so that it meets their damage.</summary>
    public static void ReadAll(ClusterMachine machine)
    {
        foreach (PartitionLog log in machine.Partitions.Select(partition => partition.Log))
        {
            LogBatches.Visit(log, log.LocalStartOffset, log.LogEndOffset, static _ => { });
        }
    }

    public void Run(int durationMs)
    {
        long startMs = _world.Scheduler.NowMs;
        for (int ms = StepMs; ms <= durationMs; ms += StepMs)
        {
            Step(startMs + ms);
        }
    }

    /// <summary>Ends the writes, and waits until the replicas are equal and without damage.</summary>
    public void Settle()
    {
        Array.ForEach(_topics, topic => topic.IsDraining = true);
        long startMs = _world.Scheduler.NowMs;
        for (int ms = StepMs; _world.Violations.Found.Count == 0 && WhatIsMissing() is { } what; ms += StepMs)
        {
            _world.Violations.Require(ms < StageMs, Repairs, () => what);
            Array.ForEach(Machines, machine => machine.Start());
            Step(startMs + ms);
        }
    }

    public void Check()
    {
        Settle();
        Array.ForEach(_topics, topic => topic.ReadBack());
        Settle();
    }

    private static IEnumerable<string> DamageOf(ClusterMachine machine) =>
        from partition in machine.Partitions
        from range in partition.Log.Damage
        select $"node {machine.Id}: {range.Describe(partition.Log.Directory)}";

    private SimClient NewClient(int id) => new(_world, id, ClusterSetup.BrokerPort);

    private void Step(long untilMs)
    {
        _world.RunUntil(untilMs);
        foreach (ClusterMachine machine in Machines.Where(one => one is { IsRunning: true, IsStopping: false }))
        {
            if (DamageOf(machine).FirstOrDefault() is { } damage)
            {
                // Without a majority, it may be told that the replicas differ.
                _world.Violations.Require(
                    (Bad ?? machine) == machine || machine.Partitions.All(
                        one => one.Log.Damage.All(range => range.Kind == DamageKind.Differs)),
                    SparesIntact, () => damage);
                NodeSample sample = new(
                    0, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, [.. machine.Node!.Disks]);
                _world.Violations.Require(
                    ResourceHealth.Reasons([sample], null).Any(reason => reason.Status != HealthStatus.Green),
                    ShowsDamage, () => damage);
            }
        }
    }

    private string? WhatIsMissing() => Array.Find(Machines, one => !one.HasStarted || one.IsStopping) is { } down
        ? $"node {down.Id} does not serve"
        : Machines.SelectMany(DamageOf)
            .Concat(
                from machine in Machines
                from topic in machine.Image!.Topics.ById.Values
                select ClusterConvergence.Missing(machine, topic, 0, Machines))
            .Concat(_topics.Select(topic => topic.Waiting))
            .FirstOrDefault(missing => missing.Length > 0);
}
