using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>The real group shard over an in-memory log, without threads. A failover loads the log into a new
/// shard.</summary>
internal sealed class GroupWorld
{
    private readonly List<(byte[] Key, byte[]? Value, ProducerStamp? Producer, bool? IsCommit)> _log = [];
    private readonly GroupServices _services;
    private ShardTimers _timers = null!;

    public GroupWorld(ulong seed, GroupCoordinatorOptions? options = null)
    {
        Rng = new Prng(seed);
        _services = new GroupServices(
            options ?? new GroupCoordinatorOptions { InitialRebalanceDelayMs = 0 }, Time, Rng.Fork(), () => Image);
        Shard = Load();
    }

    public ManualTime Time { get; } = new();

    public Prng Rng { get; }

    public MetadataImage Image { get; private set; } = MetadataImage.Empty;

    public GroupShard Shard { get; private set; }

    public int RecordCount => _log.Count;

    /// <summary>True while appends fail.</summary>
    public bool CannotWrite { get; set; }

    public Uuid AddTopic(string name, int partitions)
    {
        TopicImage topic = Image.Topics.TryGet(name, out TopicImage? known)
            ? known
            : new TopicImage(Rng.NextUuid(), name);
        for (int index = topic.Partitions.Count; index < partitions; index++)
        {
            PartitionRegistration partition = new() { Replicas = [1], Isr = [1], Leader = 1 };
            topic = topic with { Partitions = topic.Partitions.SetItem(index, partition) };
        }

        Image = Image with { Topics = Image.Topics.With(topic) };
        return topic.Id;
    }

    public void DeleteTopic(string name)
    {
        if (Image.Topics.TryGet(name, out TopicImage? topic))
        {
            Image = Image with { Topics = Image.Topics.Without(topic) };
            Run(new CoordinatorDecision([.. Shard.Offsets.TombstonesOf(topic.Name, topic.Id)]), null);
        }
    }

    /// <summary>Deletes a topic without notifying the coordinator.</summary>
    public void DeleteTopicUnseen(string name)
    {
        if (Image.Topics.TryGet(name, out TopicImage? topic))
        {
            Image = Image with { Topics = Image.Topics.Without(topic) };
        }
    }

    /// <summary>Runs an operation that can complete later.</summary>
    public Task<CoordinatorResult<T>> Call<T>(Func<GroupShard, DeferredResponse<T>, CoordinatorDecision> operation)
        where T : class
    {
        DeferredResponse<T> response = new();
        Run(operation(Shard, response), response);
        return response.Task;
    }

    /// <summary>Runs an operation that must complete immediately.</summary>
    public T? CallNow<T>(Func<GroupShard, DeferredResponse<T>, CoordinatorDecision> operation)
        where T : class
    {
        Task<CoordinatorResult<T>> response = Call(operation);
        Assert.True(response.IsCompleted, "an answer is owed");
        return response.GetAwaiter().GetResult().Value;
    }

    public void End(ProducerStamp producer, bool isCommit)
    {
        _log.Add(([], null, producer, isCommit));
        Shard.ReplayMarker(producer, isCommit);
    }

    /// <summary>Keeps only the last record of each key. The log must have no transactions.</summary>
    public void Compact()
    {
        var kept = Enumerable.Reverse(_log).DistinctBy(record => Convert.ToHexString(record.Key)).Reverse().ToList();
        _log.Clear();
        _log.AddRange(kept);
    }

    /// <summary>Replaces the shard with one loaded from the log.</summary>
    public void FailOver()
    {
        _timers.Dispose();
        Shard.Unloaded();
        Shard = Load();
    }

    /// <summary>Loads a new shard from the log.</summary>
    public GroupShard Load()
    {
        _timers = new ShardTimers(Time, operation => Run(operation(), null));
        GroupShard shard = new(_services, _timers);
        for (int offset = 0; offset < _log.Count; offset++)
        {
            Replay(shard, offset);
        }

        Shard = shard;
        shard.Loaded();
        return shard;
    }

    /// <summary>Reloads a consumer group from the log.</summary>
    public ConsumerGroup? Recorded(string groupId)
    {
        using ShardTimers none = new(Time, _ => { });
        GroupShard shard = new(_services, none);
        for (int offset = 0; offset < _log.Count; offset++)
        {
            Replay(shard, offset);
        }

        return shard.Find(groupId) as ConsumerGroup;
    }

    private void Run(CoordinatorDecision decision, IDeferredResponse? response)
    {
        if (decision.HasWrites && CannotWrite)
        {
            decision.Failed?.Invoke(ErrorCode.NotEnoughReplicas);
            response?.Fail(ErrorCode.NotEnoughReplicas);
            return;
        }

        foreach (CoordinatorRecord record in decision.Records)
        {
            _log.Add((
                CoordinatorRecordCodec.EncodeKey(record.Key),
                record.Value is { } value ? CoordinatorRecordCodec.EncodeValue(value, record.Version) : null,
                decision.Producer, null));
            if (decision.IsReplayed)
            {
                Replay(Shard, _log.Count - 1);
            }
        }

        decision.Appended?.Invoke();
        decision.Committed?.Invoke();
    }

    private void Replay(GroupShard shard, int offset)
    {
        (byte[] keyBytes, byte[]? valueBytes, ProducerStamp? producer, bool? isCommit) = _log[offset];
        if (isCommit is { } commits)
        {
            shard.ReplayMarker(producer!.Value, commits);
            return;
        }

        Assert.True(CoordinatorRecordCodec.TryDecodeKey(
            CoordinatorKind.Group, keyBytes, out ICoordinatorRecord? key, out _));
        ICoordinatorRecord? value = null;
        Assert.True(valueBytes is null || CoordinatorRecordCodec.TryDecodeValue(
            CoordinatorKind.Group, key!.RecordKey, valueBytes, out value, out _, out _));
        shard.Replay(offset, key!, value, producer);
    }
}
