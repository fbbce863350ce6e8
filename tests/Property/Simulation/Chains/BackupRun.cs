using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Clusters;
using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Mirrors;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>Backups of a growing topic, each of which begins at any node. No disk fails and no election is unclean, so
/// each loss that a backup names is false.</summary>
internal sealed class BackupRun
{
    private const string NoAlarm = "a backup names no loss that has not happened";
    private const string Topic = "orders";
    private const int ToolId = 100;
    private const short LastVersionWithoutCoordinator = 11;

    private readonly SimWorld _world;
    private readonly SimClient _tool;
    private readonly ClusterMachine[] _machines;
    private readonly BackupArchive _archive;
    private bool _isCut;

    public BackupRun(SimWorld world)
    {
        _world = world;
        _tool = new SimClient(world, ToolId, ClusterSetup.BrokerPort);
        _archive = new(new MemoryStore(_tool.Time), new BackupServices(_tool.Time, _tool.Rng.Fork(), _tool.Say));
        ClusterSetup setup = new(world);
        _machines = [.. Enumerable.Range(0, setup.BrokerCount).Select(id => new ClusterMachine(world, id, setup))];
        Array.ForEach(_machines, machine => machine.Start());
        foreach (Fault fault in world.Scenario.Faults)
        {
            world.After(fault.AtMs, () => Cut(fault));
        }

        _tool.Start(RunAsync);
    }

    public bool IsDone { get; private set; }

    public int Points { get; private set; }

    private bool IsOver => _world.Scheduler.NowMs > _world.Scenario.DurationMs && !_isCut;

    private async Task RunAsync()
    {
        TimeSpan timeout = TimeSpan.FromSeconds(3);
        while (!Array.TrueForAll(_machines, machine => machine.Image?.Topics.ByName.ContainsKey(Topic) == true))
        {
            CreateTopicsRequest creation = PeerMessages.CreateTopics([PeerMessages.NewTopic(Topic, 3, 3)], timeout);
            await _tool.CallAsync(AnyNode(), creation, CreateTopicsRequest.HighestVersion);
            await _tool.WaitAsync(200, 200);
        }

        foreach (ClusterMachine machine in _machines)
        {
            SimClient writer = new(_world, ToolId + 1 + machine.Id, ClusterSetup.BrokerPort);
            writer.Start(() => WriteAsync(writer, machine));
        }

        while (!IsOver)
        {
            await _tool.WaitAsync(100, 1500);
            try
            {
                await CreateAsync();
            }
            catch (KafkaException error)
            {
                _tool.Say($"fails: {error.Message}");
            }
        }

        await CreateAsync();
        IsDone = true;
    }

    private async Task CreateAsync()
    {
        AdminOptions options = new() { BootstrapServers = $"{SimNetwork.NameOf(AnyNode())}:{ClusterSetup.BrokerPort}" };
        await using ClusterLink link = new(options, _archive.Services, new SimConnector(_tool).Runtime);
        PointSummary added = await new PointCreation(_archive, new ClusterSource(link)).RunAsync(new(null), default);
        VanishedRecords[] notes = (await _archive.ReadPointAsync(added.Number, default)).Vanished!;
        _world.Violations.Require(notes is [], NoAlarm, () => notes[0].Describe());
        Points++;
    }

    // Writes to the partitions that a node believes to lead, and sometimes adds a partition.
    private async Task WriteAsync(SimClient writer, ClusterMachine machine)
    {
        while (!IsOver)
        {
            await writer.WaitAsync(100, 400);
            foreach (var partition in machine.Partitions.Where(one => one.View.IsLeader).ToArray())
            {
                using RecordBatchBuilder batch = new(null);
                batch.Append(writer.Time.WallClockMs(), null, new byte[1]);
                ProduceRequest request = SourceWriter.Produce(new(Topic, partition.TopicPartition.Partition), batch);
                await writer.CallAsync(machine.Id, request, LastVersionWithoutCoordinator);
            }

            if (writer.Rng.Below(60) == 0)
            {
                CreatePartitionsRequest growth = new()
                {
                    TimeoutMs = 1000,
                    Topics = [new() { Name = Topic, Count = machine.Partitions.Count + 1, Assignments = null }],
                };
                await writer.CallAsync(machine.Id, growth, CreatePartitionsRequest.HighestVersion);
            }
        }
    }

    private int AnyNode() => _tool.Rng.Below(_machines.Length);

    // Only one node is cut off at a time, so that the others keep a majority and take over.
    private void Cut(Fault fault)
    {
        if (!_isCut)
        {
            _world.CountFault(fault.Kind);
            _world.Say("fault", $"{fault}");
            Block(true);
            _world.After(fault.DurationMs, () => Block(false));
        }

        void Block(bool isBlocked)
        {
            _isCut = isBlocked;
            foreach (int other in _machines.Select(machine => machine.Id).Except([(int)fault.Target]))
            {
                _world.Network.Link(other, (int)fault.Target).IsBlocked = isBlocked;
                _world.Network.Link((int)fault.Target, other).IsBlocked = isBlocked;
            }
        }
    }
}
