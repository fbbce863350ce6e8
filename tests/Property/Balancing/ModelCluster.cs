using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using TopicPartition = KRaftSharp.Protocol.Topics.TopicPartition;

namespace KRaftSharp.Tests.Property.Balancing;

/// <summary>A cluster as the tool sees it, whose replicas are only sizes. It is its own clock: a pause passes at once,
/// so a run never leaves the thread.</summary>
internal sealed class ModelCluster : TimeProvider, IBalanceCluster
{
    private readonly Dictionary<(TopicPartition, int), long> _copied = [];
    private long _nowMs;

    public List<PlacementBroker> Brokers { get; } = [];

    public Dictionary<TopicPartition, PartitionState> Partitions { get; } = [];

    public Dictionary<TopicPartition, MoveState> Moves { get; } = [];

    public Dictionary<TopicPartition, long> Sizes { get; } = [];

    public Dictionary<ConfigResource, Dictionary<string, string?>> Configs { get; } = [];

    /// <summary>The free bytes of some brokers, without their replicas.</summary>
    public Dictionary<int, long> Rooms { get; } = [];

    /// <summary>The partitions in the order in which they began to copy.</summary>
    public List<TopicPartition> Started { get; } = [];

    public long WrittenBytesPerSecond { get; set; }

    /// <summary>Runs after each pause with the time.</summary>
    public Action<long>? Passed { get; set; }

    /// <summary>Runs before and after each change, and can throw.</summary>
    public Action? Changing { get; set; }

    /// <summary>Runs before the sizes of all partitions are read.</summary>
    public Action? Surveying { get; set; }

    /// <summary>The number of further reads that a broker serves without the cluster-wide configs.</summary>
    public int StaleReads { get; set; }

    /// <summary>The partitions that the brokers' metadata shows, if it lags.</summary>
    public Dictionary<TopicPartition, PartitionState>? StalePartitions { get; set; }

    public override long TimestampFrequency => 1000;

    /// <summary>All configs as text.</summary>
    public string[] ConfigLines => [.. Configs
        .SelectMany(one => one.Value.Select(config => $"{one.Key.Name} {config.Key}={config.Value}")).Order()];

    public override long GetTimestamp() => _nowMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddMilliseconds(_nowMs);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Assert.True(_nowMs < 3_600_000, "a run ends");
        Pass(dueTime);
        Passed?.Invoke(_nowMs);
        callback(state);
        return System.CreateTimer(_ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Lets time pass within a step of a run.</summary>
    public void Pass(TimeSpan time)
    {
        _nowMs += (long)time.TotalMilliseconds;
        Copy(time.TotalSeconds);
    }

    public void Add(TopicPartition id, long size, params int[] replicas) =>
        (Partitions[id], Sizes[id]) = (new(id, replicas, replicas, replicas[0], []), size);

    public void Fence(int id)
    {
        Brokers[id - 1] = Brokers[id - 1] with { IsFenced = true };
        Partitions.Values.ToList().ForEach(one => Set(one.Id, one.Replicas, one.Isr));
    }

    public Dictionary<string, string?> ConfigsOf(ConfigResource resource) =>
        Configs.TryGetValue(resource, out var configs) ? configs : Configs[resource] = [];

    public long RateOf(int broker) => long.Parse(
        ConfigsOf(ConfigResource.Broker(broker)).GetValueOrDefault(ReassignmentThrottle.FollowerRate) ?? "0",
        CultureInfo.InvariantCulture);

    public Task<ClusterState> DescribeAsync(IReadOnlyCollection<string>? topics) => Task.FromResult(new ClusterState(
        [.. Brokers],
        (StalePartitions ?? Partitions).Where(one => topics?.Contains(one.Key.Topic) ?? true).ToDictionary(),
        new(Moves)));

    public Task<BrokerDisks> DescribeDirsAsync(int broker, IReadOnlyCollection<TopicPartition>? partitions)
    {
        (partitions is null ? Surveying : null)?.Invoke();
        Dictionary<TopicPartition, long> sizes = Partitions.Values.Where(one => one.Replicas.Contains(broker))
            .ToDictionary(one => one.Id, one => _copied.GetValueOrDefault((one.Id, broker), Sizes[one.Id]));
        return Task.FromResult(
            new BrokerDisks(sizes, Rooms.GetValueOrDefault(broker, long.MaxValue) - sizes.Values.Sum(), ["/d"], 0));
    }

    public Task<IReadOnlyDictionary<string, string?>?> DescribeConfigsAsync(ConfigResource resource) =>
        Task.FromResult<IReadOnlyDictionary<string, string?>?>(
            Brokers.Exists(one => one.IsFenced && ConfigResource.Broker(one.Id) == resource)
                ? null
                : Read(resource));

    public Task<IApiMessage> ChangeAsync(IApiMessage request, int? broker = null)
    {
        Changing?.Invoke();
        IApiMessage response = request switch
        {
            IncrementalAlterConfigsRequest { Resources: [var resource] } => Alter(resource),
            AlterPartitionReassignmentsRequest moves => Reassign(moves),
            _ => Elect((ElectLeadersRequest)request),
        };
        Changing?.Invoke();
        return Task.FromResult(response);
    }

    /// <summary>Starts a reassignment, or cancels it, as Kafka's controller does.</summary>
    public void Reassign(TopicPartition id, IReadOnlyList<int>? target)
    {
        PartitionState now = Partitions[id];
        int[] old = [.. now.Replicas.Except(Moves.GetValueOrDefault(id)?.Adding ?? [])];
        target ??= old;
        int[] adding = [.. target.Except(old)], removing = [.. now.Replicas.Except(target)];
        Moves.Remove(id);
        if (adding.Length == 0)
        {
            Set(id, target, now.Isr);
            return;
        }

        Started.Add(id);
        Array.ForEach(adding, broker => _copied[(id, broker)] = 0);
        Moves[id] = new(id, [.. target, .. removing], adding, removing);
        Set(id, Moves[id].Replicas, now.Isr);
    }

    private IncrementalAlterConfigsResponse Alter(IncrementalAlterConfigsRequest.AlterConfigsResource resource)
    {
        var configs = ConfigsOf(new((ConfigResourceType)resource.ResourceType, resource.ResourceName));
        resource.Configs.ForEach(config => configs[config.Name] = config.Value);
        resource.Configs.FindAll(config => config.Value is null).ForEach(config => configs.Remove(config.Name));
        return new() { Responses = [new()] };
    }

    private AlterPartitionReassignmentsResponse Reassign(AlterPartitionReassignmentsRequest request)
    {
        request.Topics.ForEach(topic => topic.Partitions.ForEach(
            one => Reassign(new(topic.Name, one.PartitionIndex), one.Replicas)));
        return new();
    }

    private ElectLeadersResponse Elect(ElectLeadersRequest request)
    {
        if (request.ElectionType != AdminMessages.Preferred)
        {
            throw new KafkaException(ErrorCode.InvalidRequest, "no election is unclean");
        }

        request.TopicPartitions!.ForEach(topic => topic.Partitions.ForEach(index =>
        {
            PartitionState one = Partitions[new(topic.Topic, index)];
            Partitions[one.Id] = one with { Leader = one.Replicas[0] };
        }));
        return new();
    }

    private Dictionary<string, string?> Read(ConfigResource resource) =>
        resource.IsDefault && StaleReads-- > 0 ? [] : ConfigsOf(resource).ToDictionary();

    private bool IsLive(int id) => !Brokers[id - 1].IsFenced;

    private void Set(TopicPartition id, IReadOnlyList<int> replicas, IEnumerable<int> isr)
    {
        int[] inSync = [.. replicas.Intersect(isr).Where(IsLive)];
        int leader = inSync.Contains(Partitions[id].Leader) ? Partitions[id].Leader : inSync.FirstOrDefault(-1);
        Partitions[id] = new(id, replicas, inSync, leader, [.. replicas.Where(broker => !IsLive(broker))]);
    }

    private void Copy(double seconds)
    {
        foreach (MoveState move in Moves.Values.ToList())
        {
            Sizes[move.Id] += (long)(WrittenBytesPerSecond * seconds);
            foreach (int broker in move.Adding.Where(IsLive))
            {
                int sharing = Moves.Values.Count(one => one.Adding.Contains(broker));
                _copied[(move.Id, broker)] += (long)(RateOf(broker) * seconds / sharing);
            }

            if (move.Target.All(IsLive) && move.Adding.All(broker => _copied[(move.Id, broker)] >= Sizes[move.Id]))
            {
                move.Adding.ToList().ForEach(broker => _copied.Remove((move.Id, broker)));
                Moves.Remove(move.Id);
                Set(move.Id, move.Target, move.Target);
            }
        }
    }
}
