using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.World;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Property.Simulation.Damage;

/// <summary>Three nodes and their operator, while a client writes and deletes keys. Each step ends with all replicas
/// in sync.</summary>
internal sealed class CalmCluster
{
    public const string IsQuiet = "without damage there is no repair, stray log or warning about a partition";
    public const string Waits = "the cleaner waits for a replica, so that it copies nothing twice";
    public const string Ends = "each restart and each move ends";

    private const string Topic = "keys";
    private const sbyte BrokerResource = 4;

    private readonly SimWorld _world;
    private readonly DamageCluster _cluster;
    private readonly SimClient _admin;
    private int _allowedCopies;
    private int _days;

    public CalmCluster(SimWorld world, int deleteRetentionMs)
    {
        _world = world;
        world.Logged = OnLogged;
        _admin = new SimClient(world, 200, ClusterSetup.BrokerPort);
        _cluster = new DamageCluster(world, onlyTopic: new CheckedTopic(
            new SimClient(world, 100, ClusterSetup.BrokerPort), Topic, "cleanup.policy=compact",
            $"delete.retention.ms={deleteRetentionMs}", "min.cleanable.dirty.ratio=0", "min.insync.replicas=1",
            "follower.replication.throttled.replicas=*"));
        _cluster.Run(6000);
        AwaitReplicas(DamageCluster.NodeCount);

        // So that a copy outlasts some cleanings.
        IncrementalAlterConfigsRequest throttle = new() { Resources = [new() { ResourceType = BrokerResource }] };
        throttle.Resources[0].Configs.Add(new() { Name = "follower.replication.throttled.rate", Value = "2500" });
        Call(throttle, static one => one is IncrementalAlterConfigsResponse { Responses: [{ ErrorCode: 0 }] });
    }

    /// <summary>The number of times that a replica has started empty.</summary>
    public int NewCopies { get; private set; }

    /// <param name="days">The time that passes by all clocks meanwhile.</param>
    public void Restart(int node, int downMs, int days = 0)
    {
        _world.Say("operator", $"stops node {node} for {downMs} ms and {days} days");
        _allowedCopies += days > 7 ? 2 : 0;
        ClusterMachine machine = _cluster.Machines[node];
        machine.Stop(static () => { });
        Await($"node {node} does not stop", () => !machine.IsRunning);
        _cluster.Run(downMs / 2);
        _days += days;
        Array.ForEach(_cluster.Machines, one => one.SetClock(TimeSpan.FromDays(_days)));
        _cluster.Run(downMs / 2);
        machine.Start();
        AwaitReplicas(DamageCluster.NodeCount);
    }

    /// <summary>Takes a node's replica away, and gives it a new one.</summary>
    /// <param name="restarted">The node that restarts during the copy, if any.</param>
    public void Replace(int node, int? restarted)
    {
        List<int> others = [.. Enumerable.Range(0, DamageCluster.NodeCount).Where(id => id != node)];
        Reassign(others);
        AwaitReplicas(others.Count);
        _cluster.Run(3000);
        Reassign([node, .. others]);
        if (restarted is { } id)
        {
            _cluster.Run(_world.Rng.Between(200, 2000));
            _allowedCopies = 1;
            Restart(id, 500);
        }

        AwaitReplicas(DamageCluster.NodeCount);
    }

    /// <summary>Reads all replicas, and returns the number of acknowledged records.</summary>
    public int Check()
    {
        _cluster.Check();
        _world.Violations.Require(!_cluster.Machines.SelectMany(DamageCluster.StraysOf).Any(), IsQuiet, () => "strays");
        return _cluster.AcknowledgedCount;
    }

    private void OnLogged(LogLevel level, string line)
    {
        _world.Violations.Require(level < LogLevel.Warning || !line.Contains($"{Topic}-0"), IsQuiet, () => line);
        if (line.Contains("copying the log from its start"))
        {
            NewCopies++;
            _world.Violations.Require(_allowedCopies-- > 0, Waits, () => line);
        }
    }

    private void Reassign(List<int> replicas)
    {
        _world.Say("operator", $"moves to {string.Join(',', replicas)}");
        AlterPartitionReassignmentsRequest request = new() { TimeoutMs = 2000, Topics = [new() { Name = Topic }] };
        request.Topics[0].Partitions.Add(new() { Replicas = replicas });
        Call(request, static one =>
            one is AlterPartitionReassignmentsResponse { Responses: [{ Partitions: [{ ErrorCode: 0 }] }] });
    }

    private void Call(IApiMessage request, Predicate<IApiMessage?> isAccepted)
    {
        bool isDone = false;
        _admin.Start(async () =>
        {
            while (!isAccepted(await _admin.CallAsync(0, request, 0)))
            {
                await _admin.WaitAsync(50, 100);
            }

            isDone = true;
        });
        Await($"{request.Key} fails", () => isDone);
    }

    private void AwaitReplicas(int count)
    {
        Await($"{count} replicas are not in sync", () => Array.TrueForAll(_cluster.Machines, machine =>
            machine.HasStarted && machine.Image!.Topics.Partition(Topic, 0) is { IsReassigning: false } state
            && state.Replicas.Length == count && state.Isr.Length == count));
        _allowedCopies = 0;
    }

    private void Await(string otherwise, Func<bool> isReached)
    {
        for (int ms = 0; _world.Violations.Found.Count == 0 && !isReached(); ms += 100)
        {
            _world.Violations.Require(ms < 90_000, Ends, () => otherwise);
            _cluster.Run(100);
        }
    }
}
