using KRaftSharp.Backup.Clusters;
using KRaftSharp.Backup.Running;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Mirror;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Damage;
using KRaftSharp.Tests.Property.Simulation.Mirrors;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>One cluster of a chain: a node with its own store for tiered storage, and the commands for mirrors.
/// </summary>
internal sealed class ChainSite
{
    private const int FirstClientId = 200;

    private readonly ClusterMachine _machine;
    private readonly SimClient _client;
    private MirrorService? _mirrors;

    public ChainSite(SimWorld world, int id)
    {
        _client = new SimClient(world, FirstClientId + id, ClusterSetup.BrokerPort);
        Tier = new MemoryStore(_client.Time);
        _machine = new ClusterMachine(world, id, new ClusterSetup(world, firstId: id) { More = Configs(world) })
        {
            NewSource = process => new SimSource(process.Transport, isOld: false),
            NewStore = process => new FaultyStore(Tier, process.Time, process.Rng.Fork()),
        };
        _machine.Start();
    }

    public int Id => _machine.Id;

    public string Address => $"{SimNetwork.NameOf(Id)}:{ClusterSetup.BrokerPort}";

    public bool HasStarted => _machine.HasStarted;

    /// <summary>The client with which the rounds of its mirrors read their source.</summary>
    public SimClient MirrorClient => _client;

    public MemoryStore Tier { get; }

    public Partition? ReplicaOf(string topic) => _machine.Node?.Replicas?.Get(new TopicPartition(topic, 0));

    public Dictionary<KRaftSharp.Client.TopicPartition, long> Ends() => _machine.Partitions.ToDictionary(
        one => new KRaftSharp.Client.TopicPartition(one.TopicPartition.Topic, one.TopicPartition.Partition),
        one => one.HighWatermark);

    public IEnumerable<Lack> LacksOf(string topic) =>
        new TopicLacks(_machine.Image!.Mirrors, _machine.Image.Topics.ByName[topic]).Entries;

    public ClusterLink Connect(SimClient tool, BackupServices services) =>
        new(new AdminOptions { BootstrapServers = Address }, services, new SimConnector(tool).Runtime);

    /// <summary>Damages a batch of the only replica, and gives it up unless a mirror's source has it.</summary>
    public async Task DamageAsync(SimClient user, string topic)
    {
        if (ReplicaOf(topic)?.Log is not { HighWatermark: > 0 } log)
        {
            return;
        }

        // The loss of an abort marker matters most, and few batches are one.
        long[] markers = [.. log.Segments.SelectMany(one => one.Aborted.Entries).Select(one => one.LastOffset)];
        long offset = markers.Length > 0 && user.Rng.Below(2) == 0
            ? markers[user.Rng.Below(markers.Length)]
            : user.Rng.Below((int)log.HighWatermark);
        user.Say($"damages offset {offset} of {topic}");
        using (LogSlice batch = log.Locate(offset, 1, long.MaxValue, minOneBatch: true))
        {
            string path = SegmentFiles.Path(log.Directory, batch.SegmentBaseOffset, SegmentFiles.Log);
            _machine.Disk.IsDamaged = true;
            FileFaults.Flip(_machine.Disk.Now.Files[path], batch.Position + batch.Length - 1);
        }

        log.ReadChecked(offset, 1, long.MaxValue, minOneBatch: true).Dispose();
        AcceptLossData consent = new() { Topic = topic, Partitions = [0], Executes = true };
        while (ReplicaOf(topic) is not { View.IsLeader: true, Log.Damage: [] })
        {
            await user.CallAsync(Id, OwnRequests.AcceptLoss(consent), DescribeLogDirsRequest.HighestVersion);
            await user.WaitAsync(500, 500);
        }
    }

    public void Kill() => _machine.KillProcess();

    public Task<MirrorResult> RunAsync(MirrorCommand command)
    {
        TaskCompletionSource<Task<MirrorResult>> started = new();
        _client.World.Scheduler.Schedule(_machine.Context!, TimeSpan.Zero, () =>
            started.SetResult((_mirrors ??= StartMirrors()).RunAsync(command, new(null, _ => true))));
        return started.Task.Unwrap();
    }

    private static Dictionary<string, string> Configs(SimWorld world) => new()
    {
        ["default.replication.factor"] = "1",
        ["min.insync.replicas"] = "1",
        ["offsets.topic.num.partitions"] = "1",
        ["offsets.topic.replication.factor"] = "1",
        ["transaction.partition.verification.enable"] = "false",
        ["log.message.timestamp.after.max.ms"] = "86400000",
        ["log.roll.ms"] = $"{world.Rng.Between(200, 900)}",
        ["log.retention.check.interval.ms"] = "500",
        ["log.initial.task.delay.ms"] = "0",
        ["log.cleaner.backoff.ms"] = $"{world.Rng.Between(100, 1000)}",
        ["log.cleaner.min.cleanable.ratio"] = "0.01",
        ["remote.log.storage.system.enable"] = "true",
        ["remote.log.manager.task.interval.ms"] = "300",
        ["rlmm.config.remote.log.metadata.topic.num.partitions"] = "1",
        ["rlmm.config.remote.log.metadata.topic.replication.factor"] = "1",
        ["rlmm.config.remote.log.metadata.topic.min.isr"] = "1",
    };

    private MirrorService StartMirrors()
    {
        MirrorLogins logins = new(_machine.Node!.Config, () => ProcessSources.Instance)
        {
            Runtime = new SimConnector(_client).Runtime,
        };
        MirrorService service = new(
            _machine.Node, logins, _machine.Process!.Time, _machine.Node.Environment.Loggers.CreateLogger("mirrors"));
        service.Start();
        return service;
    }
}
