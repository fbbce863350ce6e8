using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.ShareCoordinator;

/// <summary>The stored states of the share partitions that belong to one partition of __share_group_state
/// (KIP-932).</summary>
/// <remarks>
/// <para>A partition's leader knows which records a share group has finished, and its successor must know that too. So
/// the leader writes each change here. A state is a start offset, below which all records are finished, and the ranges
/// above it, such as "10 to 19 are acknowledged".</para>
/// <para>The log has a snapshot of each state, followed by updates, and a new snapshot after 500 updates by default.
/// The topic is not compacted: the shard deletes the log below the oldest snapshot in use. An idle (cold) partition
/// gets a new snapshot now and then, so that it does not keep the old log.</para>
/// <para>Two epochs fence writers. The leader epoch keeps a replaced leader out, and the state epoch a leader that has
/// not seen a reset of the group. See "Share groups" in docs/internals/groups.md.</para>
/// </remarks>
internal sealed class ShareStateShard(int partition, ShardTimers timers, ShareStateServices services)
    : ICoordinatorState
{
    private const string ColdTimer = "cold";
    private const string PruneTimer = "prune";

    private readonly Dictionary<SharePartitionKey, Entry> _known = [];
    private long _lastTombstone;

    // What the two timers found when they last went through all states: whether every state has had its snapshot as an
    // idle partition, and the lowest offset of the log that is still needed. Both stay valid until the next record, so
    // the timers of an idle shard cost nothing.
    private bool? _isAllCold;
    private long? _neededOffset;

    public IReadOnlyCollection<SharePartitionKey> Keys => _known.Keys;

    public PersistedState? Find(SharePartitionKey key) => _known.GetValueOrDefault(key)?.State;

    /// <summary>Initializes or reinitializes a share partition.</summary>
    public CoordinatorDecision Initialize(
        SharePartitionKey key, int stateEpoch, long startOffset, DeferredResponse<ShareStateResult> deferred)
    {
        Entry? known = _known.GetValueOrDefault(key);
        ShareStateResult? error = known switch
        {
            _ when key.Partition < 0 => Negative("partition id"),
            _ when stateEpoch < 0 => Negative("state epoch"),
            _ when known?.StateEpoch > stateEpoch => ShareStateResult.Failed(ErrorCode.FencedStateEpoch),
            _ => CheckPartitionExists(key),
        };
        if (error is not null)
        {
            return deferred.AfterPendingWrites(error);
        }

        // A repeated request must not erase the acknowledgements that were stored since the first one. But an equal
        // epoch does not prove a repeat: Kafka 4.4 uses the same epoch for two resets if no member has joined in
        // between. So a request with another start offset is a new reset, unless a leader has already stored
        // deliveries.
        if (known?.StateEpoch == stateEpoch && (known.HasProgress || known.State.StartOffset == startOffset))
        {
            return deferred.AfterPendingWrites(ShareStateResult.Done);
        }

        PersistedState state = new()
        {
            SnapshotEpoch = known is null ? 0 : known.State.SnapshotEpoch + 1,
            StateEpoch = stateEpoch,
            StartOffset = startOffset,
            DeliveryCompleteCount = startOffset == PersistedState.NoOffset ? PersistedState.NoCount : 0,
            CreateTimestampMs = services.NowMs,
            WriteTimestampMs = services.NowMs,
        };
        return deferred.After([ShareStateRecords.Snapshot(key, state)], ShareStateResult.Done);
    }

    /// <summary>Reads the state for a leader and fences all earlier leaders.</summary>
    public CoordinatorDecision Read(SharePartitionKey key, int leaderEpoch, DeferredResponse<ShareStateResult> deferred)
    {
        Entry? known = _known.GetValueOrDefault(key);
        ShareStateResult? error = known switch
        {
            _ when key.Partition < 0 => Negative("partition id"),
            _ when leaderEpoch < 0 => Negative("leader epoch"),
            null => Invalid("Read operation on uninitialized share partition not allowed."),
            _ when known.LeaderEpoch > leaderEpoch => ShareStateResult.Failed(ErrorCode.FencedLeaderEpoch),
            _ => CheckPartitionExists(key),
        };
        if (error is not null)
        {
            return deferred.AfterPendingWrites(error);
        }

        ShareStateResult response = new(ErrorCode.None, null, known!.State);
        return known.LeaderEpoch == leaderEpoch
            ? deferred.AfterPendingWrites(response)
            : deferred.After([Change(key, known, known.State with { LeaderEpoch = leaderEpoch }, [])], response);
    }

    public CoordinatorDecision Write(
        SharePartitionKey key, StateWrite write, DeferredResponse<ShareStateResult> deferred)
    {
        Entry? known = _known.GetValueOrDefault(key);
        ShareStateResult? error = known switch
        {
            _ when key.Partition < 0 => Negative("partition id"),
            _ when write.LeaderEpoch < 0 => Negative("leader epoch"),
            _ when write.StateEpoch < 0 => Negative("state epoch"),
            null => Invalid("Write operation on uninitialized share partition not allowed."),
            _ when known.LeaderEpoch > write.LeaderEpoch => ShareStateResult.Failed(ErrorCode.FencedLeaderEpoch),
            _ when known.StateEpoch > write.StateEpoch => ShareStateResult.Failed(ErrorCode.FencedStateEpoch),
            _ => CheckPartitionExists(key),
        };
        if (error is not null)
        {
            return deferred.AfterPendingWrites(error);
        }

        PersistedState before = known!.State with { WriterEpoch = write.LeaderEpoch };
        if (write.TruncatesTo is { } end)
        {
            // A repeated request must not erase what the same leader has stored since the first one.
            return known.State.WriterEpoch < write.LeaderEpoch
                ? deferred.After([NextSnapshot(key, before.TruncatedTo(end))], ShareStateResult.Done)
                : deferred.AfterPendingWrites(ShareStateResult.Done);
        }

        // A leader's writes may be reordered. Keep the highest start offset and the count that belongs to it.
        int count = write.StartOffset.CompareTo(before.StartOffset) switch
        {
            < 0 => before.DeliveryCompleteCount,
            0 => Math.Max(write.DeliveryCompleteCount, before.DeliveryCompleteCount),
            > 0 => write.DeliveryCompleteCount,
        };
        PersistedState after = before with
        {
            StartOffset = Math.Max(write.StartOffset, before.StartOffset),
            DeliveryCompleteCount = count,
        };
        return deferred.After([Change(key, known, after, write.Batches)], ShareStateResult.Done);
    }

    public CoordinatorDecision Delete(SharePartitionKey key, DeferredResponse<ShareStateResult> deferred)
    {
        ShareStateResult? error = key.Partition < 0 ? Negative("partition id") : CheckPartitionExists(key);
        if (error is not null)
        {
            return deferred.AfterPendingWrites(error);
        }

        return deferred.After(
            _known.ContainsKey(key) ? [ShareStateRecords.Tombstone(key)] : [], ShareStateResult.Done);
    }

    /// <summary>Returns the epochs and offsets, or the default state for an uninitialized partition.</summary>
    public CoordinatorDecision Summarize(SharePartitionKey key, DeferredResponse<ShareStateResult> deferred)
    {
        ShareStateResult? error = key.Partition < 0 ? Negative("partition id") : CheckPartitionExists(key);
        return deferred.AfterPendingWrites(
            error ?? new ShareStateResult(ErrorCode.None, null, Find(key) ?? new PersistedState()));
    }

    /// <summary>Deletes the state of deleted topics.</summary>
    public CoordinatorDecision RemoveTopics(IReadOnlyCollection<Uuid> topics) => CoordinatorDecision.InBatches(
        _known.Keys.Where(key => topics.Contains(key.TopicId)).Select(ShareStateRecords.Tombstone));

    public void Replay(long offset, ICoordinatorRecord key, ICoordinatorRecord? value, ProducerStamp? producer)
    {
        (_isAllCold, _neededOffset) = (null, null);
        switch (key)
        {
            case ShareSnapshotKey snapshot:
                ReplaySnapshot(
                    new SharePartitionKey(snapshot.GroupId, snapshot.TopicId, snapshot.Partition),
                    (ShareSnapshotValue?)value, offset);
                break;
            case ShareUpdateKey update when value is ShareUpdateValue change:
                ReplayUpdate(
                    new SharePartitionKey(update.GroupId, update.TopicId, update.Partition), change, offset);
                break;
        }
    }

    public void ReplayMarker(ProducerStamp producer, bool isCommit)
    {
    }

    public void Loaded()
    {
        timers.Set(ColdTimer, services.ColdSnapshotIntervalMs, SnapshotCold);
        timers.Set(PruneTimer, services.PruneIntervalMs, Prune);
    }

    public void Unloaded()
    {
    }

    private static ShareStateResult Negative(string fieldName) =>
        Invalid($"The {fieldName} cannot be a negative number.");

    private static ShareStateResult Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    private ShareStateResult? CheckPartitionExists(SharePartitionKey key) =>
        services.Image().Topics.TryGet(key.TopicId, out TopicImage? topic) && key.Partition < topic.Partitions.Count
            ? null
            : ShareStateResult.Failed(ErrorCode.UnknownTopicOrPartition);

    /// <param name="after">The new state, still with the previous batches.</param>
    private CoordinatorRecord Change(
        SharePartitionKey key, Entry known, PersistedState after, IReadOnlyList<StateBatch> batches)
    {
        if (known.Updates < services.UpdatesPerSnapshot)
        {
            return ShareStateRecords.Update(
                key, after with { Batches = StateBatches.Merge([], batches, after.StartOffset) });
        }

        return NextSnapshot(
            key, after with { Batches = StateBatches.Merge(after.Batches, batches, after.StartOffset) });
    }

    private CoordinatorRecord NextSnapshot(SharePartitionKey key, PersistedState state) =>
        ShareStateRecords.Snapshot(key, state with
        {
            SnapshotEpoch = state.SnapshotEpoch + 1,
            CreateTimestampMs = services.NowMs,
            WriteTimestampMs = services.NowMs,
        });

    private void ReplaySnapshot(SharePartitionKey key, ShareSnapshotValue? value, long offset)
    {
        if (value is null)
        {
            _known.Remove(key);
            _lastTombstone = offset;
            return;
        }

        Entry? known = _known.GetValueOrDefault(key);
        _known[key] = new Entry(ShareStateRecords.StateOf(value), offset)
        {
            LeaderEpoch = Math.Max(known?.LeaderEpoch ?? 0, value.LeaderEpoch),
            StateEpoch = Math.Max(known?.StateEpoch ?? 0, value.StateEpoch),
            HasProgress = value.StateBatches.Count > 0 || (known?.StateEpoch == value.StateEpoch && known.HasProgress),
        };
    }

    private void ReplayUpdate(SharePartitionKey key, ShareUpdateValue change, long offset)
    {
        if (!_known.TryGetValue(key, out Entry? known))
        {
            // The snapshot is missing. An update has every required field except the state epoch.
            _known[key] = known = new Entry(new PersistedState { SnapshotEpoch = change.SnapshotEpoch }, offset);
        }

        known.HasProgress |= change.StateBatches.Count > 0 || change.StartOffset > known.State.StartOffset;
        known.State = ShareStateRecords.Apply(known.State, change);
        known.LeaderEpoch = Math.Max(known.LeaderEpoch, change.LeaderEpoch);
        known.Updates++;
    }

    private CoordinatorDecision SnapshotCold()
    {
        timers.Set(ColdTimer, services.ColdSnapshotIntervalMs, SnapshotCold);
        long now = services.NowMs;
        _isAllCold ??= _known.Values.All(entry => entry.State.CreateTimestampMs != entry.State.WriteTimestampMs);
        if (_isAllCold.Value)
        {
            return CoordinatorDecision.Nothing;
        }

        return CoordinatorDecision.InBatches(_known
            .Where(entry => now - entry.Value.State.WriteTimestampMs >= services.ColdSnapshotIntervalMs)
            .Select(entry => ShareStateRecords.Snapshot(entry.Key, entry.Value.State with
            {
                SnapshotEpoch = entry.Value.State.SnapshotEpoch + 1,
                WriteTimestampMs = now,
            })));
    }

    /// <summary>Deletes the log below the oldest snapshot that is still in use.</summary>
    private CoordinatorDecision Prune()
    {
        timers.Set(PruneTimer, services.PruneIntervalMs, Prune);
        long needed = _neededOffset ??=
            _known.Count > 0 ? _known.Values.Min(entry => entry.SnapshotOffset) : _lastTombstone;
        return needed > 0
            ? new CoordinatorDecision([]) { Committed = () => services.Prune(partition, needed) }
            : CoordinatorDecision.Nothing;
    }

    private sealed class Entry(PersistedState state, long snapshotOffset)
    {
        public PersistedState State { get; set; } = state;

        /// <summary>The log offset of the latest snapshot.</summary>
        public long SnapshotOffset => snapshotOffset;

        /// <summary>The highest leader epoch seen. Lower epochs are fenced.</summary>
        public int LeaderEpoch { get; set; }

        public int StateEpoch { get; init; }

        /// <summary>True if a leader is known to have written deliveries in this state epoch.</summary>
        public bool HasProgress { get; set; }

        /// <summary>The number of updates since the latest snapshot.</summary>
        public int Updates { get; set; }
    }
}
