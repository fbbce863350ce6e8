using KRaftSharp.History;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.Stories;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>One cluster run: clients work under faults, the faults heal, pending work finishes, and the history is
/// compared with the final state.</summary>
internal sealed class ClusterRun
{
    public const string HealedClusterFinishes = "a healed cluster finishes what is under way";

    private const string ClientsSee = "what a client sees";
    private const int MinInsyncReplicas = 2;
    private const int HealedMs = 90_000;
    private const int ConvergenceCheckMs = 50;
    private readonly SimWorld _world;
    private readonly ClusterMachine[] _machines;
    private readonly ClusterFaults _target;
    private readonly FaultInjector _faults;
    private readonly IClusterWorkload _clients;
    private readonly MetadataChecker _metadata;
    private readonly QuorumChecker _quorum;
    private readonly PartitionChecker _offsets;
    private readonly CommittedLogChecker _logs;
    private readonly PartitionProbe _probe;
    private readonly ControllerNarrator _controllers;
    private readonly PartitionNarrator _partitions;
    private readonly MetadataImage?[] _lastImages;
    private readonly ImageViews[] _images;
    private long _isrCheckedTo;
    private long _inspectAtMs;

    /// <param name="makeClients">Creates the workload from the machines and a callback for acks=all
    /// acknowledgements.</param>
    public ClusterRun(
        SimWorld world, ClusterSetup setup,
        Func<IReadOnlyList<ClusterMachine>, Action<PartitionId, long>, IClusterWorkload> makeClients)
    {
        _world = world;
        _machines = [.. Enumerable.Range(0, setup.MachineCount).Select(id => new ClusterMachine(world, id, setup))];
        _lastImages = new MetadataImage?[setup.MachineCount];
        _images = [.. _machines.Select(machine => new ImageViews(machine.Id))];
        _target = new ClusterFaults(world, _machines, setup.BrokerCount);
        _faults = new FaultInjector(world, _target);
        world.IsRecovering = () => _target.IsRecovering;
        _metadata = new MetadataChecker(world.Violations);
        _quorum = new QuorumChecker(world.Violations);
        _offsets = new PartitionChecker(world.Violations);
        _logs = new CommittedLogChecker("logs agree below the smaller high watermark", world.Violations)
        {
            IsCompacted = (log, offset) => _probe!.IsCompacted(log, offset),
        };
        _clients = makeClients(_machines[..setup.BrokerCount], OnAcknowledged);
        _controllers = new ControllerNarrator(world);
        _partitions = new PartitionNarrator(world);
        _probe = new PartitionProbe(_offsets, _logs, world.Violations)
        {
            Observer = _clients.Observer,
            Narrator = _partitions,
        };
        world.Tell(StoryEventKind.Note, "cluster", RolesOf(setup));
        world.Scheduler.Ran = InspectActiveMachine;
    }

    public IReadOnlyList<ClusterMachine> Machines => _machines;

    public RunResult Run()
    {
        foreach (ClusterMachine machine in _machines)
        {
            machine.Start();
        }

        _faults.Schedule();
        _world.RunUntil(_world.Scenario.DurationMs);
        if (_world.Violations.Found.Count == 0)
        {
            Heal();
        }

        _world.Story.AcknowledgedRecords = _clients.History.Operations.Sent
            .Count(sent => sent is { IsDurable: true, Result: ObservedResult.Succeeded });
        return new RunResult(
            _world.Scenario,
            [.. _world.Violations.Found],
            _world.Trace.Hash,
            _world.Scheduler.EventCount,
            _world.Scheduler.NowMs,
            _clients.History.AcknowledgedCount,
            _world.Struck,
            _world.Timeline)
        {
            CrashedAt = _world.Steps.Struck,
            Story = _world.Story,
        };
    }

    private static string RolesOf(ClusterSetup setup) => setup.ArePartedRoles
        ? $"nodes 0 to {setup.BrokerCount - 1} start as brokers, and nodes {setup.BrokerCount} to "
            + $"{setup.MachineCount - 1} as controllers"
        : $"nodes 0 to {setup.MachineCount - 1} start, each as a broker and a controller";

    private void Heal()
    {
        _faults.HealAll();
        _clients.Drain();
        _world.RunUntil(_world.Scenario.DurationMs + HealedMs, () => IsInspectionDue() && HasConverged());
        if (_world.Violations.Found.Count > 0)
        {
            return;
        }

        if (!HasConverged())
        {
            ExplainWaitingClients();
            _world.Violations.Add(HealedClusterFinishes, WhatIsMissing());
            return;
        }

        _clients.Conclude();
        Report(CheckHistory());
        _clients.History.Anomalies.ForEach(anomaly => _world.Violations.Add(ClientsSee, anomaly));
        foreach ((string property, string what) in _clients.Broken())
        {
            _world.Violations.Add(property, what);
        }

        foreach (string difference in ClusterModel.Differences(
            _clients.History, _machines[0].Image!, isCalm: _world.Struck.Count == 0))
        {
            _world.Violations.Add("what the administrator was told holds", difference);
        }
    }

    /// <summary>An idempotent producer whose record was lost waits forever, because the leader rejects its next
    /// sequence. If only clients are unfinished, this reports such losses. Transactions may still be open, so their
    /// records are not judged.</summary>
    private void ExplainWaitingClients()
    {
        if (WhatNodesLack().Length == 0)
        {
            Report([.. CheckHistory().Where(anomaly => anomaly.LostRecord is { Transaction: null })]);
        }
    }

    private IReadOnlyList<Anomaly> CheckHistory()
    {
        FinalReadings.Add(_clients.History.Operations, _machines);
        return HistoryChecker.Check(_clients.History.Operations);
    }

    // A lost record comes first, because it causes other anomalies.
    private void Report(IReadOnlyList<Anomaly> anomalies)
    {
        foreach (Anomaly anomaly in anomalies.OrderBy(anomaly => anomaly.LostRecord is null))
        {
            _world.Violations.Add(ClientsSee, anomaly.ToString());
        }

        if (anomalies.FirstOrDefault(anomaly => anomaly.LostRecord is not null) is { LostRecord: { } lost })
        {
            _partitions.TellLoss(lost);
        }
    }

    private void InspectActiveMachine(SimContext context)
    {
        if (context.NodeId >= 0 && context.NodeId < _machines.Length)
        {
            Inspect(_machines[context.NodeId]);
        }
    }

    private void Inspect(ClusterMachine machine)
    {
        if (!machine.IsRunning)
        {
            return;
        }

        if (machine.QuorumView is { } view)
        {
            _controllers.Observe(view);
            _quorum.Check(view);
        }

        if (machine.Image is { } image && !ReferenceEquals(image, _lastImages[machine.Id]))
        {
            _lastImages[machine.Id] = image;
            if (image.Provenance.EndOffset > 0)
            {
                _metadata.Check(_images[machine.Id].Next(machine.Life, image));
            }
        }

        _probe.Inspect(machine, machine.Partitions);
        if (machine.Image is { } latest && latest.Provenance.EndOffset > _isrCheckedTo)
        {
            _isrCheckedTo = latest.Provenance.EndOffset;
            _partitions.Observe(latest);
            CheckIsrs(latest);
        }
    }

    /// <summary>Checks that ISR members hold all committed records. A machine that lost power is exempt until it
    /// registers again.</summary>
    private void CheckIsrs(MetadataImage image)
    {
        foreach (TopicImage topic in image.Topics.ById.Values)
        {
            foreach ((int index, PartitionRegistration partition) in topic.Partitions)
            {
                string name = $"{topic.Id}-{index}";
                long committed = _logs.EndOf(name);
                foreach (int member in partition.Isr.Where(id => id != _target.RecoveringId && committed > 0))
                {
                    _world.Violations.Require(
                        _probe.LogEndOf(member, name) >= committed,
                        "a broker joins an ISR only after catching up",
                        () => $"{topic.Name}-{index}: {partition}; node {member} ends at "
                            + $"{_probe.LogEndOf(member, name)}, committed is {committed}");
                }
            }
        }
    }

    private void OnAcknowledged(PartitionId partition, long lastOffset)
    {
        _partitions.OnAcknowledged(_clients.History.Operations);
        foreach (ClusterMachine machine in _machines)
        {
            if (machine.Image?.Topics.TryGet(partition.Topic, out TopicImage? topic) == true)
            {
                _offsets.CheckAcknowledged($"{topic.Id}-{partition.Partition}", lastOffset, MinInsyncReplicas);
                return;
            }
        }
    }

    /// <summary>Limits the rate of the expensive full check.</summary>
    private bool IsInspectionDue()
    {
        if (_world.Scheduler.NowMs < _inspectAtMs)
        {
            return false;
        }

        _inspectAtMs = _world.Scheduler.NowMs + ConvergenceCheckMs;
        return true;
    }

    private bool HasConverged() => _clients.AreDone && WhatNodesLack().Length == 0;

    /// <summary>Describes what prevents convergence; empty once converged.</summary>
    private string WhatIsMissing()
    {
        string clients = _clients.AreDone ? "" : "clients wait: " + _clients.Waiting;
        return string.Join("; ", new[] { WhatNodesLack(), clients }.Where(part => part.Length > 0));
    }

    private string WhatNodesLack()
    {
        if (Array.Find(_machines, machine => !machine.HasStarted) is { } down)
        {
            return $"node {down.Id} does not serve";
        }

        MetadataImage image = _machines[0].Image!;
        foreach (ClusterMachine machine in _machines)
        {
            if (machine.Image!.Provenance != image.Provenance)
            {
                return $"node {machine.Id} has metadata up to {machine.Image.Provenance}, node 0 {image.Provenance}";
            }
        }

        return _machines.SelectMany(machine => image.Topics.ById.Values.SelectMany(topic =>
            topic.Partitions.Select(partition => ClusterConvergence.Missing(machine, topic, partition.Key, _machines))))
            .FirstOrDefault(missing => missing.Length > 0) ?? "";
    }
}
