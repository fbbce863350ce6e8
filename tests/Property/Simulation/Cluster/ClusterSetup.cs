using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Groups;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>The partly random configuration of a simulated cluster.</summary>
internal sealed class ClusterSetup
{
    public const int BrokerPort = 9092;
    public const int ControllerPort = 9093;
    public const string Directory = "/data";
    private const int OwnControllers = 3;
    private const short LastEpoch = short.MaxValue - 1;
    private readonly Prng _random;
    private readonly Uuid[] _directories;
    private readonly string _rollMs;
    private readonly string _fetchBytes;
    private readonly string _snapshotBytes;

    private readonly bool _hasCoordinators;
    private readonly bool _doClocksJump;
    private readonly bool _flushes;
    private readonly int _firstId;
    private readonly int[] _controllerIds;

    /// <param name="hasCoordinators">True to shorten group and transaction timeouts to a second or two.</param>
    /// <param name="mayPart">True to use three separate controller machines in some runs.</param>
    /// <param name="mustPart">True to use them in this run.</param>
    /// <param name="firstId">The lowest node id, for a second cluster in the network.</param>
    public ClusterSetup(
        SimWorld world, bool hasCoordinators = false, bool mayPart = false, bool mustPart = false, int firstId = 0)
    {
        _firstId = firstId;
        _flushes = world.Flushes;
        _hasCoordinators = hasCoordinators;
        _doClocksJump = world.Scenario.Faults.Any(fault => fault.Kind == FaultKind.ClockJump);
        BrokerCount = world.Scenario.NodeCount;
        _random = world.Rng.Fork();
        _rollMs = Text(_random.Between(500, 8000));
        // Small in half of the runs, so that catching up takes many fetches.
        _fetchBytes = Text(_random.Below(2) == 0 ? 1 << 20 : _random.Between(200, 2000));
        _snapshotBytes = Text(_random.Between(2, 40) * 1000);
        ArePartedRoles = mustPart || (mayPart && _random.Below(4) == 0);
        _controllerIds = ArePartedRoles
            ? [.. Enumerable.Range(firstId + BrokerCount, OwnControllers)]
            : [.. Enumerable.Range(firstId, BrokerCount)];
        MachineCount = BrokerCount + (ArePartedRoles ? OwnControllers : 0);
        _directories = [.. Enumerable.Range(0, firstId + MachineCount).Select(_ => _random.NextUuid())];
        ClusterId = _random.NextUuid().ToString();
        FirstProducerEpoch = hasCoordinators && _random.Below(2) == 0
            ? (short)(LastEpoch - _random.Below(12))
            : (short)0;
    }

    public string ClusterId { get; }

    /// <summary>The number of brokers. They have the lowest ids.</summary>
    public int BrokerCount { get; }

    public int MachineCount { get; }

    public IReadOnlyList<int> ControllerIds => _controllerIds;

    /// <summary>True if there are no combined nodes.</summary>
    public bool ArePartedRoles { get; }

    /// <summary>The initial metadata.version; null for the newest.</summary>
    public MetadataVersion? FirstVersion { get; init; }

    /// <summary>The initial producer epoch of each transactional id. In half of the runs it is close to the maximum, to
    /// exercise epoch exhaustion.</summary>
    public short FirstProducerEpoch { get; }

    /// <summary>True if the nodes take the paths for many cores, which move work out of their strands.</summary>
    public bool HasSpareCores { get; init; }

    /// <summary>A second log directory of each node, on a disk of its own; the metadata is in the first.</summary>
    public string? SecondDirectory { get; init; }

    /// <summary>Selects the nodes that start without a session timeout, and therefore exchange pulses.</summary>
    public Func<int, bool> HasDefaultTimeouts { get; init; } = static _ => false;

    /// <summary>Selects the nodes that compare their clocks although the scenario has no jump.</summary>
    public Func<int, bool> ComparesClocks { get; init; } = static _ => false;

    /// <summary>Config overrides for all nodes.</summary>
    public IReadOnlyDictionary<string, string> More { get; init; } = new Dictionary<string, string>();

    /// <summary>Runs before each start of a node.</summary>
    public Action<SimProcess>? Prepare { get; init; }

    /// <summary>Returns the id of a node's metadata directory.</summary>
    public Uuid DirectoryIdOf(int id) => _directories[id];

    public NodeConfig ConfigOf(int id) => NodeConfig.Parse(PropertiesOf(id));

    /// <summary>Formats a new machine as 'storage format' does.</summary>
    public void Format(SimProcess process)
    {
        IStorage storage = process.Storage;
        int id = process.NodeId;
        Prepare?.Invoke(process);
        if (storage.DirectoryExists(Directory))
        {
            return;
        }

        storage.CreateDirectory(Directory);
        if (SecondDirectory is { } second)
        {
            storage.CreateDirectory(second);
            new MetaProperties(ClusterId, id, new Uuid(_directories[id].High, ~_directories[id].Low))
                .Write(storage, second);
        }

        if (FirstVersion is { } version)
        {
            BootstrapFile.Write(
                storage, Directory, Bootstrap.ForVersion(version, new Dictionary<string, short>()), null, 0,
                process.Time);
        }

        storage.SyncDirectory("/");
        new MetaProperties(ClusterId, id, _directories[id]).Write(storage, Directory);
    }

    private Dictionary<string, string> PropertiesOf(int id)
    {
        string voters = string.Join(
            ',',
            _controllerIds.Select(voter => $"{voter}@{SimNetwork.NameOf(voter)}:{ControllerPort}"));
        string host = SimNetwork.NameOf(id);
        bool isBroker = id < _firstId + BrokerCount;
        string[] listeners =
        [
            .. isBroker ? [$"PLAINTEXT://{host}:{BrokerPort}"] : Array.Empty<string>(),
            .. _controllerIds.Contains(id) ? [$"CONTROLLER://{host}:{ControllerPort}"] : Array.Empty<string>(),
        ];
        var properties = new Dictionary<string, string>(_hasCoordinators ? OfCoordinators() : new())
        {
            ["process.roles"] = !ArePartedRoles ? "broker,controller" : isBroker ? "broker" : "controller",
            ["node.id"] = Text(id),
            ["controller.quorum.voters"] = voters,
            ["controller.listener.names"] = "CONTROLLER",
            ["inter.broker.listener.name"] = "PLAINTEXT",
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["listeners"] = string.Join(',', listeners),
            ["advertised.listeners"] = string.Join(',', listeners),
            ["log.dirs"] = SecondDirectory is null ? Directory : $"{Directory},{SecondDirectory}",
            ["default.replication.factor"] = "3",
            ["min.insync.replicas"] = "2",
            ["auto.create.topics.enable"] = "false",
            // Small enough that indexes are cheap to map, segments roll and snapshots are taken within seconds.
            ["log.index.size.max.bytes"] = "1024",
            ["log.index.interval.bytes"] = "64",
            ["log.roll.ms"] = _rollMs,
            ["log.segment.delete.delay.ms"] = "1000",
            ["metadata.log.max.record.bytes.between.snapshots"] = _snapshotBytes,
            ["metadata.max.retention.ms"] = "10000", // so that late nodes get snapshots
            ["num.replica.fetchers"] = Text(1 + (id % 3)),
            ["replica.fetch.max.bytes"] = _fetchBytes,
            ["replica.fetch.response.max.bytes"] = _fetchBytes,
            ["replica.lag.time.max.ms"] = "4000",
            ["broker.session.timeout.ms"] = "4000",
            ["broker.heartbeat.interval.ms"] = "1000",
            ["replica.high.watermark.checkpoint.interval.ms"] = "1000",
            ["kraftsharp.disk.reserve.bytes"] = "0", // only the disks of SpaceSimulation have a size
            ["kraftsharp.clock.max.skew.ms"] = _doClocksJump || ComparesClocks(id) ? "300000" : "0",
        };
        if (HasDefaultTimeouts(id))
        {
            properties.Remove("broker.session.timeout.ms");
            properties.Remove("broker.heartbeat.interval.ms");
        }

        if (!_flushes)
        {
            properties["log.flush.interval.messages"] = long.MaxValue.ToString(CultureInfo.InvariantCulture);
        }

        if (_doClocksJump)
        {
            // As in Kafka, the assignment interval uses the wall clock. Disable it, or a clock jump delays the next
            // assignment by up to an hour.
            properties["group.consumer.assignment.interval.ms"] = "0";
            properties["group.share.assignment.interval.ms"] = "0";
        }

        foreach ((string key, string value) in More)
        {
            properties[key] = value;
        }

        return properties;
    }

    private static Dictionary<string, string> OfCoordinators()
    {
        var properties = new Dictionary<string, string>();
        foreach (string topic in (string[])["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"])
        {
            properties[topic + ".num.partitions"] = "2";
            properties[topic + ".replication.factor"] = "3";
        }

        properties["transaction.state.log.min.isr"] = "2";
        properties["transaction.abort.timed.out.transaction.cleanup.interval.ms"] = "300";
        properties["group.initial.rebalance.delay.ms"] = "200";
        properties["group.min.session.timeout.ms"] = "500";
        properties["group.consumer.min.session.timeout.ms"] = "500";
        properties["group.consumer.session.timeout.ms"] = Text(ConsumerMembership.SessionTimeoutMs);
        properties["group.consumer.min.heartbeat.interval.ms"] = "100";
        properties["group.consumer.heartbeat.interval.ms"] = "400";
        properties["group.share.min.session.timeout.ms"] = "500";
        properties["group.share.session.timeout.ms"] = Text(ConsumerMembership.SessionTimeoutMs);
        properties["group.share.min.heartbeat.interval.ms"] = "100";
        properties["group.share.heartbeat.interval.ms"] = "400";
        properties["group.share.min.record.lock.duration.ms"] = "1000";
        properties["group.share.record.lock.duration.ms"] = "1500";
        properties["group.share.delivery.count.limit"] = "10";
        properties["group.share.initialize.retry.interval.ms"] = "1000";
        properties["share.coordinator.state.topic.min.isr"] = "2";
        properties["offsets.commit.timeout.ms"] = "2000";
        properties["leader.imbalance.check.interval.seconds"] = "4";
        return properties;
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
