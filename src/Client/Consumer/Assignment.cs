using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer;

/// <summary>The assigned partitions and their pending error.</summary>
internal sealed class Assignment(ClusterClient cluster, ConsumerOptions options)
{
    private readonly MetadataRefresher _metadata = new(cluster);
    private readonly ActivePartitions _active = new();
    private Dictionary<TopicPartition, AssignedPartitionState> _states = [];
    private volatile ClusterView? _activeFor;
    private KafkaException? _failure;

    public IReadOnlyCollection<TopicPartition> Partitions => _states.Keys;

    public AssignedPartitionState[] States { get; private set; } = [];

    public ActivePartitions Active
    {
        get
        {
            ClusterView metadata = cluster.View;
            if (!ReferenceEquals(_activeFor, metadata))
            {
                _activeFor = metadata;
                ActivateAll();
            }

            return _active;
        }
    }

    public AssignedPartitionState this[TopicPartition partition] =>
        _states.TryGetValue(partition, out AssignedPartitionState? state)
            ? state
            : throw new InvalidOperationException($"{partition} is not assigned");

    /// <summary>Selects the topics whose reset policy is <see cref="OffsetReset.Earliest"/> in any case.</summary>
    public Predicate<string>? IsReadFromBeginning { get; set; }

    /// <summary>Returns the policy for a partition that has never had a position.</summary>
    public OffsetReset ResetOf(AssignedPartitionState state) =>
        IsReadFromBeginning?.Invoke(state.Partition.Topic) == true ? OffsetReset.Earliest : options.OffsetReset;

    /// <summary>Returns true if the partition's policy can skip records, which only a new group may do.</summary>
    public bool IsResetOnlyForNewGroup(AssignedPartitionState state) =>
        options is { GroupId: not null, ResetsKnownGroups: false }
        && ResetOf(state) is OffsetReset.Latest or OffsetReset.ByDuration;

    /// <summary>Clears a position that the log does not have, so that it is looked up again.</summary>
    /// <returns>The policy that applies.</returns>
    public OffsetReset ResetInvalid(AssignedPartitionState state)
    {
        bool skipsNothing = IsResetOnlyForNewGroup(state);
        state.Reset(skipsNothing ? OffsetLookups.EarliestTimestamp : null);
        return skipsNothing ? OffsetReset.Earliest : ResetOf(state);
    }

    public AssignedPartitionState? Find(TopicPartition partition) => _states.GetValueOrDefault(partition);

    public void Assign(IEnumerable<TopicPartition> partitions)
    {
        Dictionary<TopicPartition, AssignedPartitionState> states = [];
        foreach (TopicPartition partition in partitions)
        {
            states[partition] = _states.GetValueOrDefault(partition)
                ?? new AssignedPartitionState(partition, _active) { AwaitsCommitted = options.GroupId is not null };
            cluster.TrackTopic(partition.Topic);
            if (!cluster.View.Topics.ContainsKey(partition.Topic))
            {
                _metadata.RequestRefresh();
            }
        }

        foreach (AssignedPartitionState gone in States.Where(state => !states.ContainsKey(state.Partition)))
        {
            gone.Rewind();
            gone.FetchThrough(null);
        }

        (_states, States) = (states, [.. states.Values]);
        ActivateAll();
        cluster.Waits.EndWhere(partition => !states.ContainsKey(partition));
    }

    /// <remarks>Applications pause from other threads while a poll waits, so this leaves the list of the active
    /// partitions to the poll.</remarks>
    public void SetPaused(TopicPartition partition, bool isPaused)
    {
        AssignedPartitionState state = this[partition];
        state.IsPaused = isPaused;
        if (isPaused && state.IsQuiet)
        {
            _activeFor = null;
        }
    }

    public void ActivateAll() => _active.ReplaceWith(States);

    /// <summary>Returns the view of a partition with a leader. Otherwise requests metadata and returns null.</summary>
    /// <remarks>Each poll asks this, so the answer is kept until the metadata changes.</remarks>
    public PartitionView? LeaderOf(AssignedPartitionState state)
    {
        ClusterView metadata = cluster.View;
        if (!ReferenceEquals(state.Route.Metadata, metadata))
        {
            state.Route = _metadata.LeaderOf(state.Partition, metadata) is { } leader
                ? (metadata, leader, metadata.Topics[state.Partition.Topic].Id)
                : default;
        }

        return state.Route.Leader;
    }

    /// <summary>Returns the node to fetch from: the leader, or the preferred read replica (KIP-392).</summary>
    public int NodeToRead(AssignedPartitionState state, PartitionView leader, long nowMs) =>
        state.PreferredReplica >= 0 && nowMs < state.PreferredUntilMs
        && cluster.View.Brokers.ContainsKey(state.PreferredReplica)
            ? state.PreferredReplica
            : leader.LeaderId;

    /// <summary>Starts a backoff for a partition after an error.</summary>
    public void BackOff(AssignedPartitionState state, ErrorCode error, string? reason = null)
    {
        state.Failures++;
        state.RetryAtMs = cluster.Runtime.NowMs + (long)cluster.Rng.Backoff(
            options.RetryBackoff, options.RetryBackoffMax, state.Failures).TotalMilliseconds;
        _metadata.RequestRefresh();
        if (Find(state.Partition) == state)
        {
            cluster.Waits.Note(state.Partition, error, reason);
        }
    }

    public void RequestRefresh() => _metadata.RequestRefresh();

    /// <summary>Stores an error that the next poll throws.</summary>
    public void Fail(TopicPartition partition, ErrorCode error, string? message = null) =>
        _failure ??= new KafkaException(error, $"{partition}: {message ?? ErrorCodes.Message(error)}");

    public void ThrowFailure()
    {
        KafkaException? failure = _failure;
        _failure = null;
        if (failure is not null)
        {
            throw failure;
        }
    }

    public void RefreshIfNeeded(long nowMs, Inbox inbox, ref long nextMs) =>
        _metadata.RefreshIfNeeded(nowMs, inbox, ref nextMs);
}
