using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;

namespace KRaftSharp.Tests.Property.Simulation.Routine;

/// <summary>An operator who creates topics with one, two and three replicas, and then does ordinary work in a random
/// order. Much of it happens while a throttled move is under way.</summary>
/// <param name="created">Receives each new partition of these topics.</param>
internal sealed class RoutineWork(
    SimClient client, ClusterView view, IReadOnlyList<ClusterMachine> machines, Action<PartitionId> created)
{
    public const string SecondDirectory = "/more";

    private const string Throttled = "follower.replication.throttled.replicas";
    private const int SlowMoveMs = 4000;
    private const int MaxPartitions = 2;

    private static readonly string[] Topics = ["one", "two", "three"];

    public bool IsStopping { get; set; }

    public bool IsDone { get; private set; }

    public string State { get; private set; } = "creates topics";

    /// <summary>The newest metadata that a running broker has.</summary>
    public MetadataImage? Image =>
        machines.Select(machine => machine.Image).MaxBy(image => image?.Provenance.EndOffset ?? -1);

    private IEnumerable<(string Topic, int Index, PartitionRegistration State)> Partitions =>
        from topic in Image!.Topics.InNameOrder
        from partition in topic.Partitions
        select (topic.Name, partition.Key, partition.Value);

    public async Task RunAsync()
    {
        await UntilAsync(() => machines.All(machine => machine.HasStarted));
        await SetAsync(ConfigResourceType.Broker, "", "follower.replication.throttled.rate", "1");
        foreach ((int index, string topic) in Topics.Index())
        {
            await new PartitionWriter(client, view, topic, _ => { }).CreateAsync(AnyNodes(index + 1), []);
            created(new PartitionId(topic, 0));
        }

        await client.WaitAsync(2000, 2000);
        while (!IsStopping)
        {
            await (client.Rng.Below(6) switch
            {
                < 3 => MoveSlowlyAsync(),
                3 => DrainAsync(),
                _ => DoShortTaskAsync(),
            });
        }

        IsDone = true;
    }

    private async Task DoShortTaskAsync()
    {
        await (client.Rng.Below(6) switch
        {
            0 => GrowAsync(),
            1 => ElectAsync(),
            2 => ChangeSettingAsync(),
            3 => EmptyDirectoryAsync(),
            _ => RestartAsync(),
        });
        await client.WaitAsync(50, 700);
    }

    /// <summary>Gives a partition other, more or fewer replicas. The operator may change the target, or cancel.
    /// </summary>
    private async Task MoveSlowlyAsync()
    {
        await UntilAsync(() => Partitions.All(one => !one.State.IsReassigning));
        int factor = 1 + client.Rng.Below(Topics.Length);
        string topic = Topics[factor - 1];
        int[] strangers = [.. machines.Select(one => one.Id).Except(Image!.Topics.Partition(topic, 0)!.Replicas)];
        await SetAsync(ConfigResourceType.Topic, topic, Throttled, string.Join(',', strangers.Select(id => $"0:{id}")));
        await ReassignAsync(topic, 0, AnyNodes(client.Rng.Below(3) == 0 ? client.Rng.Between(1, 3) : factor));
        await client.WaitAsync(300, 600);
        if (client.Rng.Below(3) == 0)
        {
            await ReassignAsync(topic, 0, AnyNodes(factor));
            await client.WaitAsync(300, 600);
        }

        long endMs = client.World.Scheduler.NowMs + SlowMoveMs;
        while (client.World.Scheduler.NowMs < endMs && IsStuck(Image!.Topics.Partition(topic, 0)!, strangers))
        {
            await DoShortTaskAsync();
        }

        if (client.Rng.Below(4) == 0)
        {
            await ReassignAsync(topic, 0, null);
        }

        await SetAsync(ConfigResourceType.Topic, topic, Throttled, "");
    }

    // A replica that the throttle names must not be restarted once the partition needs it, or it could not catch up.
    private static bool IsStuck(PartitionRegistration partition, int[] throttled) =>
        partition.IsReassigning && !partition.Replicas.Except(partition.AddingReplicas).Any(throttled.Contains);

    private async Task DrainAsync()
    {
        await UntilAsync(() => Partitions.All(one => !one.State.IsReassigning));
        int drained = view.AnyNode();
        foreach ((string topic, int index, PartitionRegistration now) in Partitions.ToArray())
        {
            if (now.Replicas.Contains(drained) && now.Replicas.Length < machines.Count)
            {
                int other = AnyNodes(machines.Count).First(id => !now.Replicas.Contains(id));
                await ReassignAsync(topic, index, [.. now.Replicas.Select(id => id == drained ? other : id)]);
            }
        }

        await client.WaitAsync(50, 700);
    }

    private async Task GrowAsync()
    {
        string topic = Topics[client.Rng.Below(Topics.Length)];
        CreatePartitionsRequest request = new()
        {
            TimeoutMs = 2000,
            Topics = [new() { Name = topic, Count = MaxPartitions, Assignments = null }],
        };
        if (await CallAsync($"adds a partition to {topic}", request) is CreatePartitionsResponse
            { Results: [{ ErrorCode: ErrorCode.None }] })
        {
            created(new PartitionId(topic, MaxPartitions - 1));
        }
    }

    private Task<IApiMessage?> ElectAsync() =>
        CallAsync("elects the preferred leaders", new ElectLeadersRequest { TimeoutMs = 2000, TopicPartitions = null });

    private Task ChangeSettingAsync()
    {
        (string key, int value) = client.Rng.Below(3) switch
        {
            0 => ("min.insync.replicas", client.Rng.Between(1, 2)),
            1 => ("flush.messages", client.Rng.Between(1, 2)),
            _ => ("segment.ms", client.Rng.Between(300, 3000)),
        };
        return SetAsync(ConfigResourceType.Topic, Topics[client.Rng.Below(Topics.Length)], key, $"{value}");
    }

    private async Task EmptyDirectoryAsync()
    {
        int node = view.AnyNode();
        string target = client.Rng.Below(2) == 0 ? ClusterSetup.Directory : SecondDirectory;
        AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = target }] };
        foreach (TopicImage topic in Image!.Topics.InNameOrder)
        {
            request.Dirs[0].Topics.Add(new() { Name = topic.Name, Partitions = [.. topic.Partitions.Keys] });
        }

        await CallAsync($"moves all replicas of node {node} to {target}", request, node);
    }

    /// <summary>Restarts a node as one step of a rolling restart, which waits for all replicas to be in sync.</summary>
    private async Task RestartAsync()
    {
        await UntilAsync(AreInSync);
        ClusterMachine machine = machines[view.AnyNode()];
        Begin($"restarts node {machine.Id}");
        int life = machine.Life;
        machine.Stop(() => client.World.After(client.Rng.Between(10, 1000), machine.Start));
        await UntilAsync(() => machine.Life > life && machine.HasStarted && AreInSync());

        bool AreInSync() =>
            Partitions.All(one => one.State.Replicas.Except(one.State.AddingReplicas).All(one.State.Isr.Contains));
    }

    private Task<IApiMessage?> ReassignAsync(string topic, int index, List<int>? replicas)
    {
        AlterPartitionReassignmentsRequest request = new() { TimeoutMs = 2000, Topics = [new() { Name = topic }] };
        request.Topics[0].Partitions.Add(new() { PartitionIndex = index, Replicas = replicas });
        return CallAsync(
            replicas is null ? $"cancels {topic}-{index}" : $"moves {topic}-{index} to {string.Join(',', replicas)}",
            request);
    }

    private async Task SetAsync(ConfigResourceType type, string name, string key, string value)
    {
        IncrementalAlterConfigsRequest request = new() { Resources = [new() { ResourceName = name }] };
        request.Resources[0].ResourceType = (sbyte)type;
        request.Resources[0].Configs.Add(new() { Name = key, Value = value });
        while (await CallAsync($"sets {key}={value} for '{name}'", request) is not IncrementalAlterConfigsResponse
            { Responses: [{ ErrorCode: ErrorCode.None }] })
        {
            await client.WaitAsync(50, 100);
        }
    }

    private Task<IApiMessage?> CallAsync(string what, IApiMessage request, int? node = null)
    {
        Begin(what);
        return client.CallAsync(node ?? view.AnyNode(), request, request.HighestVersion);
    }

    private void Begin(string what) => client.Say(State = what);

    private List<int> AnyNodes(int count) =>
        [.. machines.Select(machine => machine.Id).OrderBy(_ => client.Rng.Below(1000)).Take(count)];

    private async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await client.WaitAsync(50, 50);
        }
    }
}
