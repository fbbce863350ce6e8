using System.Text;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Recovery;

/// <summary>One partition on the brokers 0, 1 and 2, which a test takes through a schedule step by step. The
/// controllers have machines of their own, and no periodic checkpoint is written.</summary>
internal sealed class ScriptedPartition
{
    private const string Topic = RecoveryCluster.Topic;
    private const string LogDirectory = RecoveryCluster.LogDirectory;

    /// <summary>Longer than a broker's session, and than an election waits for reports.</summary>
    private const int SettledMs = 8000;

    private readonly SimWorld _world = new(new Scenario(1, 3, 0, []), isVerbose: false);
    private readonly ClusterSetup _setup;
    private readonly ClusterMachine[] _machines;
    private readonly SimClient _client;

    /// <param name="flushes">True for flush.messages=1.</param>
    /// <param name="comparesClocks">Selects the nodes that compare clocks. With it, data expires after a day.</param>
    public ScriptedPartition(bool flushes = false, bool hasElr = true, Func<int, bool>? comparesClocks = null)
    {
        _setup = new ClusterSetup(_world, mustPart: true)
        {
            FirstVersion = hasElr ? null : RecoverySimulation.WithoutElr,
            ComparesClocks = comparesClocks ?? (static _ => false),
            Prepare = process => RecoveryCluster.FormatNewDisk(process, _setup!),
            More = new Dictionary<string, string>
            {
                ["metadata.log.dir"] = ClusterSetup.Directory,
                ["log.dirs"] = LogDirectory,
                ["log.flush.interval.messages"] = flushes ? "1" : "1000000",
                ["kraftsharp.acks.leader.only"] = "true",
                ["log.retention.ms"] = comparesClocks is null ? "-1" : "86400000",
                ["log.retention.check.interval.ms"] = comparesClocks is null ? "300000" : "50",
                ["replica.high.watermark.checkpoint.interval.ms"] = "3600000",
                ["replica.lag.time.max.ms"] = "3600000",
                ["auto.leader.rebalance.enable"] = "false",
            },
        };
        _machines = [.. Enumerable.Range(0, _setup.MachineCount).Select(id => new ClusterMachine(_world, id, _setup))];
        _client = new SimClient(_world, 100, ClusterSetup.BrokerPort);
        Start([.. _machines.Select(machine => machine.Id)]);
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = Topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { BrokerIds = [0, 1, 2] }],
        };
        Call<CreateTopicsResponse>(0, new CreateTopicsRequest { TimeoutMs = 2000, Topics = [topic] }, 7);
        Run(SettledMs);
    }

    public PartitionRegistration State => _machines[^1].Image!.Topics.Partition(Topic, 0)!;

    public IReadOnlyList<int> ControllerIds => _setup.ControllerIds;

    public PartitionLog LogOf(int id) => Assert.Single(_machines[id].Partitions).Log;

    /// <summary>Returns the values that a consumer can read.</summary>
    public List<string> Read()
    {
        Assert.True(State.HasLeader, $"no leader: {State}");
        PartitionLog log = LogOf(State.Leader);
        List<string> values = [];
        LogBatches.Visit(log, log.LogStartOffset, log.HighWatermark, batch =>
            values.AddRange(RecordTexts.Of(batch).Select(record => record.Value)));
        return values;
    }

    public bool HasStrayLog(int id) => _machines[id].Disk.Now.DirectoriesIn(LogDirectory)
        .Any(name => name.EndsWith("-stray", StringComparison.Ordinal));

    public void Write(string value, short acks = -1, RecordBatchOptions? options = null)
    {
        using RecordBatchBuilder builder = new(options);
        builder.Append(_client.Time.GetUtcNow().ToUnixTimeMilliseconds(), null, Encoding.UTF8.GetBytes(value));
        ProduceRequest request = new()
        {
            Acks = acks,
            TimeoutMs = 2000,
            TopicData = [new() { Name = Topic, PartitionData = [new() { Records = builder.Build().ToArray() }] }],
        };
        ProduceResponse response = Call<ProduceResponse>(State.Leader, request, 9);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    /// <summary>Returns in the millisecond of the response.</summary>
    public ErrorCode DeleteBefore(long offset)
    {
        DeleteRecordsRequest request = new()
        {
            TimeoutMs = 2000,
            Topics = [new() { Name = Topic, Partitions = [new() { Offset = offset }] }],
        };
        return Call<DeleteRecordsResponse>(State.Leader, request, 2).Topics[0].Partitions[0].ErrorCode;
    }

    public void SetMinIsr(string value, bool isOfCluster = false)
    {
        IncrementalAlterConfigsRequest.AlterConfigsResource resource = new()
        {
            ResourceType = (sbyte)(isOfCluster ? ConfigResourceType.Broker : ConfigResourceType.Topic),
            ResourceName = isOfCluster ? "" : Topic,
            Configs = [new() { Name = "min.insync.replicas", Value = value }],
        };
        IncrementalAlterConfigsResponse response = Call<IncrementalAlterConfigsResponse>(
            _machines.First(machine => machine.HasStarted).Id,
            new IncrementalAlterConfigsRequest { Resources = [resource] }, 1);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
        Run(SettledMs);
    }

    public void Start(params int[] ids) => Step(ids, machine => machine.Start());

    public void Stop(int id) => Step([id], machine => machine.Stop(() => { }));

    public void Kill(params int[] ids) => Step(ids, machine => machine.KillProcess());

    public void CutPower(params int[] ids) => Step(ids, machine => machine.KillMachine(CrashLoss.Everything));

    public void SetClock(int days, params int[] ids) => Step(ids, machine => machine.SetClock(TimeSpan.FromDays(days)));

    public void ReplaceDisk(int id) => RecoveryCluster.ReplaceDisk(_machines[id]);

    public void SetLink(int one, int other, bool isCut) =>
        _world.Network.Link(one, other).IsBlocked = _world.Network.Link(other, one).IsBlocked = isCut;

    /// <summary>Copies the files of a broker's logs, and returns the action that restores them.</summary>
    public Action TakeSnapshot(int id)
    {
        SimDisk disk = _machines[id].Disk;
        Dictionary<string, SimFile> copies = disk.Now.Files
            .Where(file => file.Key.StartsWith(LogDirectory, StringComparison.Ordinal))
            .ToDictionary(file => file.Key, file => Copy(file.Value));
        return () => disk.Change(tree =>
        {
            tree.DeleteDirectory(LogDirectory);
            foreach ((string path, SimFile copy) in copies)
            {
                tree.CreateDirectories(SimDisk.Tree.Parent(path));
                tree.Files[path] = copy;
            }
        });
    }

    public void Run(int durationMs)
    {
        _world.RunUntil(_world.Scheduler.NowMs + durationMs);
        Assert.Empty(_world.Violations.Found);
    }

    private static SimFile Copy(SimFile file)
    {
        byte[] bytes = new byte[file.Length];
        file.Read(bytes, 0);
        SimFile copy = new();
        copy.Write(bytes, 0);
        return copy;
    }

    private void Step(int[] ids, Action<ClusterMachine> step)
    {
        Array.ForEach(ids, id => step(_machines[id]));
        Run(SettledMs);
    }

    private T Call<T>(int id, IApiMessage request, short version)
    {
        List<IApiMessage?> responses = [];
        _client.Start(async () =>
        {
            _client.Disconnect();
            responses.Add(await _client.CallAsync(id, request, version));
        });
        long beganMs = _world.Scheduler.NowMs;
        for (int waitedMs = 1; responses.Count == 0 && waitedMs < SettledMs; waitedMs++)
        {
            _world.RunUntil(beganMs + waitedMs);
        }

        return Assert.IsType<T>(Assert.Single(responses));
    }
}
