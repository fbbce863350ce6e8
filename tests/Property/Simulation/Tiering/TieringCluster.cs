using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;
using KRaftSharp.Tiering;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>A cluster with a store and four tiered topics, under the fault model of <see cref="ClusterFaults"/>.
/// </summary>
internal sealed class TieringCluster
{
    private const int FirstClientId = 100;
    private const int StageMs = 90_000;
    private const int MaxRoundMs = 300;

    // The time between two sweeps of the store, and some more.
    private const int SweepMs = 800 * MaxRoundMs;
    private const int CheckMs = 200;
    private const int MaxSegmentBytes = 4000;

    private readonly SimWorld _world;
    private readonly ClusterMachine[] _machines;
    private readonly ClusterFaults _roles;
    private readonly FaultInjector _faults;
    private readonly TierFaults _tierFaults;
    private readonly TieredTopic[] _topics;
    private readonly TierClients[] _clients;
    private readonly CopyChecker _copies;
    private readonly RestoreChecker _restores;
    private readonly MemoryStore _store;

    public TieringCluster(SimWorld world, IEnumerable<Fault> tierFaults)
    {
        _world = world;
        ClusterSetup setup = new(world, hasCoordinators: true) { More = Configs(world) };
        _machines = [.. Enumerable.Range(0, setup.MachineCount).Select(id => new ClusterMachine(world, id, setup))];
        _roles = new ClusterFaults(world, _machines, setup.BrokerCount);
        world.IsRecovering = () => _roles.IsRecovering;
        _store = new(new SimTimeProvider(world.Scheduler, world.Scheduler.World, TimeSpan.Zero, 0));
        _faults = new FaultInjector(world, _roles);
        LostObjects lost = new(_store);
        world.IsExplained = lost.IsNamedIn;
        _tierFaults = new TierFaults(world, _machines, _roles, _store, lost);
        _topics =
        [
            new("kept", _machines),
            new("unclean", _machines) { IsUnclean = true },
            new("expiring", _machines)
            {
                RetentionBytes = world.Rng.Between(4000, 9000),
                IsUnclean = world.Rng.Below(2) == 0,
            },
            new("switched", _machines) { IsSwitched = true },
        ];
        _copies = new CopyChecker(world, _store, lost, _topics);
        _restores = new RestoreChecker(_store);
        world.Scheduler.Ran = context =>
        {
            if (context.NodeId >= 0 && context.NodeId < _machines.Length && _machines[context.NodeId].IsRunning)
            {
                _copies.Inspect(_machines[context.NodeId]);
            }
        };
        Array.ForEach(_machines, machine => machine.Start());
        _faults.Schedule();
        _tierFaults.Schedule(tierFaults, [.. _topics.Where(topic => topic.IsUnclean)]);
        _clients =
        [
            .. _topics.Select((topic, index) =>
                new TierClients(world, topic, FirstClientId + (index * TierClients.MachineCount), () => _roles.Newest)),
        ];
    }

    public int CopyCount => _copies.FinishedCount;

    private IEnumerable<(TieredTopic Topic, TierClients Clients)> Living =>
        _topics.Zip(_clients).Where(one => !one.First.IsDeleted);

    /// <summary>Moves all records to the store, reads them back, deletes the topics, and tries a snapshot.</summary>
    public void HealAndCheck()
    {
        _faults.HealAll();
        _tierFaults.HealAll();
        Array.ForEach(_clients, clients => clients.Drain());
        Await(TierProperties.Finishes, () => Unfinished().FirstOrDefault());
        Await(TierProperties.Retention, () => Living.Select(one => Excess(one.Topic)).FirstOrDefault(Is));

        // The remains of an upload may stay for a day.
        Array.ForEach(_machines, machine => machine.SetClock(TimeSpan.FromHours(25)));
        Await(TierProperties.NoOrphans, () => DeleteStrays() ?? Orphan(), SweepMs);
        Living.ToList().ForEach(one => one.Clients.ReadAll());
        Await(TierProperties.NothingLost, () => Living.FirstOrDefault(one => one.Clients.Reader.All is null)
            .Clients?.Reader.State);
        foreach ((TieredTopic topic, TierClients clients) in Living.Where(_ => _world.Violations.Found.Count == 0))
        {
            long start = _machines.Max(machine => topic.ReplicaOn(machine)?.Log.LogStartOffset ?? 0);
            clients.Broken(start).Take(1).ToList().ForEach(one => _world.Violations.Add(one.Property, one.What));
        }

        Await(
            TierProperties.Restorable, () => Living.Select(one => _restores.Check(one.Topic)).FirstOrDefault(Is),
            SweepMs);
        Array.ForEach(_topics, topic => topic.IsDeleted = true);
        Await(TierProperties.NoOrphans, Orphan, SweepMs);
        int firstId = FirstClientId + (_topics.Length * TierClients.MachineCount);
        new SnapshotDrill(_world, _machines, _store, (property, missing) => Await(property, missing))
            .Run(firstId, () => _roles.Newest);
    }

    private static bool Is(string? text) => !string.IsNullOrEmpty(text);

    private static Dictionary<string, string> Configs(SimWorld world) => new()
    {
        ["remote.log.storage.system.enable"] = "true",
        ["rlmm.config.remote.log.metadata.topic.num.partitions"] = "2",
        ["rlmm.config.remote.log.metadata.consume.wait.ms"] = world.Rng.Below(2) == 0 ? "2000" : "120000",
        ["remote.log.manager.task.interval.ms"] = $"{world.Rng.Between(100, MaxRoundMs)}",
        ["follower.fetch.last.tiered.offset.enable"] = $"{world.Rng.Below(2) == 0}",
        ["log.retention.check.interval.ms"] = $"{world.Rng.Between(300, 1000)}",
        ["unclean.leader.election.interval.ms"] = "500",
        ["transaction.state.log.num.partitions"] = "1",
    };

    /// <summary>Runs until nothing is missing. Does nothing after a violation.</summary>
    private void Await(string property, Func<string?> missing, int limitMs = StageMs)
    {
        long startMs = _world.Scheduler.NowMs;
        for (long atMs = startMs; _world.Violations.Found.Count == 0 && missing() is { } what; atMs += CheckMs)
        {
            _world.Violations.Require(atMs - startMs < limitMs, property, () => what);
            _world.RunUntil(atMs);
        }
    }

    private IEnumerable<string?> Unfinished()
    {
        _copies.PutBackLost();
        if (Array.Find(_machines, machine => !machine.HasStarted || machine.IsStopping) is { } down)
        {
            return [$"node {down.Id} does not serve"];
        }

        IEnumerable<string?> replicas =
            from topic in _roles.Newest!.Topics.ById.Values
            from index in topic.Partitions.Keys
            from machine in _machines
            where _topics.Any(one => one.Name == topic.Name && !one.IsDeleted)
            select ClusterConvergence.Missing(machine, topic, index, _machines);
        IEnumerable<string?> disks =
            from one in Living
            from machine in _machines
            let log = one.Topic.ReplicaOn(machine)?.Log
            where log?.LocalStartOffset < log?.LogEndOffset
            select $"node {machine.Id} keeps {one.Topic} from {log.LocalStartOffset} to {log.LogEndOffset}";
        return _clients.Select(clients => clients.Waiting).Concat(replicas).Concat(disks).Where(Is);
    }

    private static string? Excess(TieredTopic topic)
    {
        if (topic.RetentionBytes < 0 || topic.Leader is not (_, Partition leader))
        {
            return null;
        }

        int bytes = topic.Branch(leader.View.LeaderEpoch, leader.Log.LogStartOffset).Sum(batch => batch.SizeBytes);
        return bytes > topic.RetentionBytes + (2 * MaxSegmentBytes) ? $"{topic} keeps {bytes} bytes" : null;
    }

    /// <summary>Acts as the operator for a deletion whose record all nodes have lost in a snapshot, while the store
    /// was down. Describes any other stray.</summary>
    private string? DeleteStrays()
    {
        string[] strays =
            [.. _machines.SelectMany(machine => machine.Node?.TierStats()?.Strays() ?? []).Select(one => one.Topic)];
        foreach (TieredTopic topic in _topics.Where(topic => strays.Contains(topic.Name)))
        {
            if (topic is not { IsDeleted: true, Id: { } id })
            {
                return $"{topic} has strays";
            }

            _store[new OwnObjects(_store, "").DeletionOf(id)] = [];
        }

        return null;
    }

    /// <summary>Describes a segment or an object that should be gone. A lost branch may stay while the log start is
    /// below it.</summary>
    private string? Orphan()
    {
        foreach (RemoteSegment segment in _copies.Segments)
        {
            TieredTopic? topic = Array.Find(_topics, one => one.Id == segment.Partition.TopicId && !one.IsDeleted);
            if (segment.State != RemoteSegmentState.CopyFinished || topic is null
                || segment.EndOffset < topic.Leader?.Replica.Log.LogStartOffset)
            {
                return $"{segment} stays in state {segment.State}";
            }
        }

        return _copies.Objects.Where(one => !_copies.IsFinished(one.Name.SegmentId))
            .Select(one => $"{one.Key} has no record").FirstOrDefault();
    }
}
