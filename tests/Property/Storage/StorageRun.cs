using System.Text;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Storage;

/// <summary>A cluster that is written to, stopped, changed and started again.</summary>
internal sealed class StorageRun
{
    private const int Partitions = 4;
    private static readonly string[] Topics = ["replicated", "single"];

    private readonly SimWorld _world;
    private readonly StorageMachine[] _machines;
    private readonly SimClient _client;
    private readonly List<string> _values = [];
    private readonly List<string> _steps = [];
    private int _sequence;

    public StorageRun(ulong seed, int nodes)
    {
        _world = new SimWorld(new Scenario(seed, nodes, 0, []), isVerbose: false);
        _machines = [.. Enumerable.Range(0, nodes).Select(id => new StorageMachine(_world, id))];
        _client = new SimClient(_world, 100, StorageMachine.Port);
        Start(_machines);
        CreateTopics();
        Write();
    }

    private static IEnumerable<TopicPartition> Names =>
        Topics.SelectMany(topic => Enumerable.Range(0, Partitions).Select(index => new TopicPartition(topic, index)));

    /// <summary>Changes one node or all, and undoes the change where a start is refused. Returns true if none was.
    /// </summary>
    public bool Step(StorageChange change)
    {
        StorageMachine[] changed = change == StorageChange.LoseMetadata || _world.Rng.Below(2) == 0
            ? _machines
            : [_machines[_world.Rng.Below(_machines.Length)]];
        _steps.Add($"{change} on {changed.Length}");
        Stop(changed);
        int choice = _world.Rng.Below(1000);
        var undo = changed.Select(machine => (Machine: machine, machine.Keys, Disk: Apply(machine, change, choice)))
            .ToList();
        Start(changed);
        undo.RemoveAll(each => each.Machine.Error is null);
        foreach ((StorageMachine machine, var keys, Action? disk) in undo)
        {
            machine.KillProcess();
            machine.Keys = keys;
            disk?.Invoke();
            machine.Start();
        }

        if (change == StorageChange.LoseMetadata)
        {
            CreateTopics();
            Stop(_machines);
            Array.ForEach(_machines, machine => machine.Restores = true);
            Start(_machines);
        }

        Until("no record is lost", HasAllRecords);
        Write();
        return undo.Count == 0;
    }

    /// <summary>Returns the action that undoes a change of the disk, if a start may refuse it.</summary>
    private Action? Apply(StorageMachine machine, StorageChange change, int choice)
    {
        (string[] logs, string? metadata, int nodeId) = machine.Keys;
        string fresh = $"/new{_steps.Count}";
        machine.Formats = choice % 5 > 0 || change is StorageChange.AddDirectoryLast or StorageChange.MoveMetadataLog;
        Action? undo = ChangeDisk(machine, change, fresh);
        machine.Keys = (
            change switch
            {
                StorageChange.RotateDirectories => [.. logs[1..], logs[0]],
                StorageChange.AddDirectoryFirst => [fresh, .. logs],
                StorageChange.AddDirectoryLast or StorageChange.AddForeignDirectory => [.. logs, fresh],
                StorageChange.RemoveDirectory when logs.Length > 1 => [.. logs.Except([logs[choice % logs.Length]])],
                StorageChange.AddTrailingSlashes => [.. logs.Select(path => path.TrimEnd('/') + "/")],
                _ => logs,
            },
            change switch
            {
                StorageChange.SetNewMetadataDirectory or StorageChange.MoveMetadataLog => fresh,
                StorageChange.PinMetadataDirectory => metadata ?? logs[0],
                StorageChange.UnsetMetadataDirectory => null,
                _ => metadata,
            },
            change == StorageChange.ChangeNodeId ? nodeId + 10 : nodeId);
        return undo;
    }

    private Action? ChangeDisk(StorageMachine machine, StorageChange change, string fresh)
    {
        SimStorage files = machine.Files;
        string[] logs = [.. machine.Keys.Logs.Select(path => path.TrimEnd('/'))];
        string metadata = $"{machine.Keys.Metadata?.TrimEnd('/') ?? logs[0]}/{DirectoryNames.MetadataLog}";
        int owner = Array.FindIndex(logs, path => files.DirectoryExists($"{path}/replicated-0"));
        (string from, string to) = ($"{logs[owner]}/replicated-0", $"{logs[(owner + 1) % logs.Length]}/replicated-0");
        switch (change)
        {
            case StorageChange.AddForeignDirectory:
                files.CreateDirectory(fresh);
                new MetaProperties("another", machine.Id, _world.Rng.NextUuid()).Write(files, fresh);
                break;
            case StorageChange.MoveMetadataLog:
                files.CreateDirectory(fresh);
                files.Rename(metadata, $"{fresh}/{DirectoryNames.MetadataLog}");
                break;
            case StorageChange.LoseMetadata:
                files.DeleteDirectory(metadata);
                machine.Recovers = true;
                break;
            case StorageChange.MovePartition when logs.Length > 1:
                files.Rename(from, to);
                break;
            case StorageChange.CopyPartition when logs.Length > 1:
                files.CreateDirectory(to);
                files.ListFiles(from).ToList().ForEach(
                    name => files.WriteAtomically($"{to}/{name}", files.ReadAllBytes($"{from}/{name}")));
                return () => files.DeleteDirectory(to);
            case StorageChange.SwapMounts when logs.Length > 1:
                Swap();
                return Swap;
        }

        return null;

        void Swap()
        {
            files.Rename(logs[0], fresh);
            files.Rename(logs[1], logs[0]);
            files.Rename(fresh, logs[1]);
        }
    }

    private void Start(StorageMachine[] machines)
    {
        Array.ForEach(machines, machine => machine.Start());
        Until("a start ends", () => machines.All(machine => machine.Node is not null || machine.Error is not null));
    }

    private void Stop(StorageMachine[] machines)
    {
        bool kills = _world.Rng.Below(3) == 0;
        Array.ForEach(machines, kills ? machine => machine.KillProcess() : machine => machine.Stop(() => { }));
        Until("a stop ends", () => machines.All(machine => machine.Context is null));
    }

    private int[] ReplicasOf(TopicPartition name) =>
    [
        .. Enumerable.Range(name.Partition, name.Topic == "single" ? 1 : _machines.Length)
            .Select(id => id % _machines.Length),
    ];

    private void CreateTopics()
    {
        Until("all nodes serve", () => _machines.All(machine => machine.IsServing));
        _sequence = 0; // new metadata gives a new producer the id of the old one
        CreateTopicsRequest request = new()
        {
            TimeoutMs = 2000,
            Topics = [.. Names.GroupBy(name => name.Topic).Select(topic => new CreateTopicsRequest.CreatableTopic
            {
                Name = topic.Key,
                NumPartitions = -1,
                ReplicationFactor = -1,
                Assignments = [.. topic.Select(name => new CreateTopicsRequest.CreatableReplicaAssignment
                {
                    PartitionIndex = name.Partition,
                    BrokerIds = [.. ReplicasOf(name)],
                })],
            })],
        };
        _client.Start(() => _client.CallAsync(0, request, 7));
        Until("topics are created", () => Names.All(name => ReplicasOf(name).All(id => Read(id, name) is not null)));
    }

    private void Write()
    {
        _values.Add($"value {_values.Count}");
        using RecordBatchBuilder batch = new(new() { ProducerId = 0, ProducerEpoch = 0, BaseSequence = _sequence++ });
        batch.Append(_client.Time.GetUtcNow().ToUnixTimeMilliseconds(), null, Encoding.UTF8.GetBytes(_values[^1]));
        byte[] bytes = batch.Build().ToArray();
        int pending = Names.Count();
        Names.ToList().ForEach(name => _client.Start(async () =>
        {
            ProduceRequest request = new()
            {
                Acks = -1,
                TimeoutMs = 2000,
                TopicData =
                    [new() { Name = name.Topic, PartitionData = [new() { Index = name.Partition, Records = bytes }] }],
            };
            for (int node = 0; await _client.CallAsync(node++ % _machines.Length, request, 9)
                is not ProduceResponse { Responses: [{ PartitionResponses: [{ ErrorCode: ErrorCode.None }] }] };)
            {
                await _client.WaitAsync(10, 50);
            }

            pending--;
        }));
        Until("no record is lost, new ones included", () => pending == 0 && HasAllRecords());
    }

    private bool HasAllRecords() => _machines.All(machine => machine.IsServing)
        && Names.All(name => ReplicasOf(name).All(id => Read(id, name)?.SequenceEqual(_values) == true));

    private List<string>? Read(int node, TopicPartition name)
    {
        if (_machines[node].Node?.Replicas!.Get(name)?.Log is not { } log)
        {
            return null;
        }

        List<string> values = [];
        LogBatches.Visit(
            log, 0, log.HighWatermark, batch => values.AddRange(RecordTexts.Of(batch).Select(x => x.Value)));
        return values;
    }

    private void Until(string property, Func<bool> holds)
    {
        for (int i = 0; i < 600 && _world.Violations.Found.Count == 0 && !holds(); i++)
        {
            _world.RunUntil(_world.Scheduler.NowMs + 100);
        }

        Assert.True(
            _world.Violations.Found.Count == 0 && holds(),
            $"{property}: seed {_world.Scenario.Seed}, after {string.Join(", ", _steps)}. "
            + string.Concat(_machines.Select(machine => machine.Error)) + string.Concat(_world.Violations.Found));
    }
}
