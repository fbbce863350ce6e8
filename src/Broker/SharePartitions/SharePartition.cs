using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>One partition as one share group reads it, on the partition's leader (KIP-932).</summary>
/// <remarks>
/// <para>A consumer group needs one offset for a partition. The members of a share group take records from the same
/// partition and finish them in any order, so each record has a state. <see cref="SharePartitionState"/> has these
/// states and their rules. This class loads them from the share coordinator (<see cref="ShareStateShard"/>), and stores
/// each change there, so that the next leader continues with them.</para>
/// <para>A member's acknowledgement succeeds only after it is stored. Locks are not stored, so after a change of the
/// leader the unfinished records are delivered again. An instance lives for one leader epoch, and its load fences the
/// writes of earlier leaders.</para>
/// <para>Owned by the group's strand. One write is in flight at a time, and later changes go together into the next.
/// See "Share groups" in docs/internals/groups.md.</para>
/// </remarks>
internal sealed class SharePartition : PartitionWatch, IDisposable
{
    private readonly LocalShareGroup _group;
    private readonly ITimer _lockTimer;
    private List<PendingWrite> _waiting = [];
    private RunningDeadLetters.Send[] _inherited = [];
    private SharePartitionState? _state;
    private int _stateEpoch;
    private bool _isWriting;
    private long _timerDueMs = long.MaxValue;

    public SharePartition(LocalShareGroup group, SharePartitionKey key, Partition partition, int leaderEpoch)
        : base(group.Changes)
    {
        _group = group;
        Key = key;
        Partition = partition;
        LeaderEpoch = leaderEpoch;
        _lockTimer = group.Services.Time.CreateTimer(
            _ => PostLockTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public SharePartitionKey Key { get; }

    public TopicIdPartition Name => new(Key.TopicId, Key.Partition);

    public Partition Partition { get; }

    /// <summary>The leader epoch in which this state is valid.</summary>
    public int LeaderEpoch { get; }

    public SharePartitionStatus Status { get; private set; }

    /// <summary>The error after the partition has failed or is fenced.</summary>
    public ErrorCode Error { get; private set; }

    /// <summary>Available once the partition is active.</summary>
    public SharePartitionState State => _state!;

    /// <summary>The result of a fetch that finds no records.</summary>
    public SharePartResult NoRecords => field ??= SharePartResult.Empty(Name);

    public bool IsActive => Status == SharePartitionStatus.Active;

    /// <summary>True if this node still leads in the same epoch.</summary>
    public bool IsLeader => Partition.View is { IsLeader: true } view && view.LeaderEpoch == LeaderEpoch;

    private ShareServices Services => _group.Services;

    public void Load() => Services.Observe(LoadAsync());

    /// <summary>Stops acquisitions and acknowledgements. Pending writes may still complete.</summary>
    public void Fence(ErrorCode error)
    {
        if (Status is SharePartitionStatus.Failed or SharePartitionStatus.Fenced)
        {
            return;
        }

        Status = SharePartitionStatus.Fenced;
        Error = error;
        SharePartitionLogMessages.Closed(Services.Logger, Key, LeaderEpoch);
        Dispose();
    }

    public IReadOnlyList<AcquiredRange> Acquire(AcquireRequest request, ShareLimits limits)
    {
        IReadOnlyList<AcquiredRange> acquired = State.Acquire(limits, request, Services.NowMs);
        if (acquired.Count > 0)
        {
            WakeAt(Services.NowMs + limits.LockMs);
        }

        return acquired;
    }

    /// <summary>Persists acknowledgements, then calls <paramref name="done"/> with the error or null.</summary>
    public void Acknowledge(
        string member, IReadOnlyList<Acknowledgement> acks, ShareGroupOptions options, Action<ShareError?> done)
    {
        DeliveryTransition transition = new();
        if (State.Acknowledge(member, acks, options.Limits, Services.NowMs, transition) is { } error)
        {
            _group.Changed(this);
            done(error);
            return;
        }

        Persist(transition, done);
    }

    /// <summary>Releases a member's records when its session ends.</summary>
    public void Release(string member)
    {
        if (IsActive)
        {
            Persist(State.Release(member, _group.Options.Limits), _ => { });
        }
    }

    public void Dispose()
    {
        _lockTimer.Dispose();
        Watch(null);
    }

    private async Task LoadAsync()
    {
        await Services.Writes.WhenDoneAsync(Key);

        // Take the list of running dead letter writes before the state is read. A write that is no longer in the list
        // has already stored its result, so the read shows that result.
        _inherited = Services.RunningDeadLetters.Of(Key);
        ShareStateResult response = await Services.State.ReadAsync(Key, LeaderEpoch);
        if (response.State is { } stored && ShareLogReader.FindDivergence(Partition, stored, LeaderEpoch) is { } end)
        {
            response = await TruncateAsync(stored, end);
        }

        _group.Post(() => OnRead(response));
    }

    /// <summary>Forgets the state of records that this log does not have, so that the new records at their offsets are
    /// delivered. It is read again, because only the coordinator knows whether it has applied that.</summary>
    private async Task<ShareStateResult> TruncateAsync(PersistedState stored, long end)
    {
        SharePartitionLogMessages.Truncated(Services.Logger, Key, stored.EndOffset, end);
        StateWrite write = new(stored.StateEpoch, LeaderEpoch, stored.StartOffset, PersistedState.NoCount, [])
        {
            TruncatesTo = end,
        };
        ShareStateResult written = await Services.State.WriteAsync(Key, write);
        return written.Error == ErrorCode.None ? await Services.State.ReadAsync(Key, LeaderEpoch) : written;
    }

    private void OnRead(ShareStateResult response)
    {
        if (response is { Error: ErrorCode.None, State.StartOffset: PersistedState.NoOffset })
        {
            Services.Observe(BeginAsync(response));
        }
        else
        {
            OnLoaded(response, ErrorCode.None, response.State?.StartOffset ?? PersistedState.NoOffset);
        }
    }

    private async Task BeginAsync(ShareStateResult response)
    {
        (ErrorCode error, long start) =
            await ShareLogReader.FindBeginAsync(Partition, _group.Options, Services.Time.WallClockMs());
        _group.Post(() => OnLoaded(response, error, start));
    }

    /// <param name="startError">The error of the search for the start offset.</param>
    private void OnLoaded(ShareStateResult response, ErrorCode startError, long start)
    {
        if (Status != SharePartitionStatus.Loading)
        {
            return;
        }

        ErrorCode error = response.Error == ErrorCode.None ? startError : ForMembers(response.Error);
        error = error == ErrorCode.None ? Restore(response.State!, start) : error;
        Services.Conditions.ReportState(
            Key, "load", response.Error == ErrorCode.None ? error : response.Error, response.Message);
        if (error != ErrorCode.None)
        {
            Status = SharePartitionStatus.Failed;
            Error = error;
            Dispose();
            _group.Drop(this);
            return;
        }

        SharePartitionLogMessages.Loaded(Services.Logger, Key, State.StartOffset, State.NextOffset, LeaderEpoch);
        Status = SharePartitionStatus.Active;
        if (response.State!.StartOffset == PersistedState.NoOffset && !_group.Options.ResetsToEarliest)
        {
            // Store a start offset that depends on the time, such as "latest", at once. Otherwise the next load would
            // choose a later start, and skip the records in between.
            Persist([], static _ => { });
        }

        int limit = _group.Options.Limits.MaxDeliveryCount;
        SendDeadLetters(State.DeadLetters(), batch => batch.DeliveryCount < limit);
        _inherited = [];
        _group.Changed(this);
    }

    private ErrorCode Restore(PersistedState persisted, long start)
    {
        if (InFlightRecords.Load(start, persisted.Batches) is not { } records)
        {
            return ErrorCode.UnknownServerError;
        }

        _stateEpoch = persisted.StateEpoch;
        _state = new SharePartitionState(records);
        return ErrorCode.None;
    }

    private void Persist(DeliveryTransition transition, Action<ShareError?> done)
    {
        if (transition.IsEmpty)
        {
            done(null);
            return;
        }

        Persist(transition.Batches, error =>
        {
            if (error is null)
            {
                State.Commit(transition);
                SendDeadLetters(
                    transition.Batches, batch => transition.Rejected.Contains(batch.FirstOffset));
            }
            else
            {
                State.RollBack(transition, _group.Options.Limits, Services.NowMs);
                WakeForLocks();
            }

            done(error);
        });
    }

    private void Persist(IReadOnlyList<StateBatch> batches, Action<ShareError?> done)
    {
        _waiting.Add(new PendingWrite(batches, done));
        if (!_isWriting)
        {
            Services.Writes.Begin(Key);
            Services.Observe(WriteAsync());
        }
    }

    private async Task WriteAsync()
    {
        _isWriting = true;
        List<PendingWrite> taken = _waiting;
        _waiting = [];
        StateWrite write = new(
            _stateEpoch, LeaderEpoch, State.StartOffset, State.CompleteCount,
            [.. taken.SelectMany(pending => pending.Batches)]);
        ShareStateResult response = await Services.State.WriteAsync(Key, write);
        _group.Post(() => OnWritten(taken, response));
    }

    private void OnWritten(List<PendingWrite> written, ShareStateResult response)
    {
        ShareError? error = null;
        Services.Conditions.ReportState(Key, "write", response.Error, response.Message);
        if (response.Error != ErrorCode.None)
        {
            error = new ShareError(ForMembers(response.Error), response.Message);
        }

        foreach (PendingWrite pending in written)
        {
            pending.Done(error);
        }

        if (_waiting.Count > 0)
        {
            Services.Observe(WriteAsync());
        }
        else
        {
            _isWriting = false;
            Services.Writes.End(Key);
        }

        if (error?.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.GroupIdNotFound
            or ErrorCode.UnknownTopicOrPartition)
        {
            Fence(error.Error);
            _group.Drop(this);
        }
        else
        {
            _group.Changed(this);
        }
    }

    // Takes the time before the wait for the strand. Say the strand is busy, and an acknowledgement that arrived in
    // time is queued behind this call. With a later time, the call could expire its lock.
    private void PostLockTimer()
    {
        long firedMs = Services.NowMs;
        _group.Post(() => OnLockTimer(firedMs));
    }

    private void OnLockTimer(long firedMs)
    {
        _timerDueMs = long.MaxValue;
        if (!IsActive)
        {
            return;
        }

        IReadOnlyList<StateBatch> changed = State.Expire(_group.Options.Limits, firedMs);
        if (changed.Count > 0)
        {
            // The records are already released. A failed write loses only the delivery count.
            Persist(changed, error =>
            {
                State.Records.Advance();
                SendDeadLetters(changed, _ => false);
            });
            _group.Changed(this);
        }

        WakeForLocks();
    }

    private void WakeForLocks()
    {
        if (State.NextLockEndMs() is { } next)
        {
            WakeAt(next);
        }
    }

    /// <summary>Schedules a check for expired locks no later than the given time.</summary>
    private void WakeAt(long dueMs)
    {
        if (IsActive && dueMs < _timerDueMs)
        {
            _timerDueMs = dueMs;
            _lockTimer.Change(
                TimeSpan.FromMilliseconds(Math.Max(1, dueMs - Services.NowMs)), Timeout.InfiniteTimeSpan);
        }
    }

    private void SendDeadLetters(IReadOnlyList<StateBatch> records, Func<StateBatch, bool> isRejected)
    {
        ShareGroupOptions options = _group.Options;
        foreach (StateBatch batch in records.Where(batch => batch.State == RecordState.Archiving))
        {
            string reason = isRejected(batch)
                ? DeadLetterReasons.Rejected
                : DeadLetterReasons.DeliveryCountExceeded;
            RunningDeadLetters.Send send = new(
                batch,
                RunningDeadLetters.Covering(_inherited, batch)
                    ?? Services.DeadLetters.SendAsync(Key, batch, reason, options));
            Services.RunningDeadLetters.Add(Key, send);
            Services.Observe(ArchiveAsync(send));
        }
    }

    /// <summary>Stores that dead letters are written. An instance that was unloaded meanwhile does that too, because a
    /// later load would send them again.</summary>
    private async Task ArchiveAsync(RunningDeadLetters.Send send)
    {
        await send.Written;
        _group.Post(() =>
        {
            if (IsActive)
            {
                Archive(send);
            }
            else
            {
                Services.Observe(ArchiveAfterUnloadAsync(send));
            }
        });
    }

    // Archives records whose dead letters were written after this instance was unloaded. The empty group may have been
    // deleted and created again meanwhile. No epoch would then fence this instance, and its old start offset would make
    // the new group skip records. So it first reads the stored state, and writes only if that state still waits for
    // these dead letters.
    private async Task ArchiveAfterUnloadAsync(RunningDeadLetters.Send send)
    {
        await Services.Writes.WhenDoneAsync(Key);
        ShareStateResult stored = await Services.State.ReadAsync(Key, LeaderEpoch);
        long offset = send.Records.FirstOffset;
        if (stored.State is { } state && state.StateEpoch == _stateEpoch && state.Batches.Any(
            batch => batch.State == RecordState.Archiving && batch.FirstOffset <= offset && offset <= batch.LastOffset))
        {
            _group.Post(() => Archive(send));
        }
        else
        {
            Services.RunningDeadLetters.Remove(Key, send);
        }
    }

    private void Archive(RunningDeadLetters.Send send)
    {
        IReadOnlyList<StateBatch> archived =
            State.ArchiveDeadLetters(send.Records.FirstOffset, send.Records.LastOffset);
        if (archived.Count == 0)
        {
            Services.RunningDeadLetters.Remove(Key, send);
            return;
        }

        Persist(archived, _ =>
        {
            State.Records.Advance();
            Services.RunningDeadLetters.Remove(Key, send);
        });
    }

    /// <summary>Maps a share coordinator error to the error that members receive.</summary>
    private static ErrorCode ForMembers(ErrorCode error) => error switch
    {
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress
            or ErrorCode.NetworkException => ErrorCode.CoordinatorNotAvailable,
        ErrorCode.GroupIdNotFound or ErrorCode.UnknownTopicOrPartition => error,
        ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch => ErrorCode.NotLeaderOrFollower,
        _ => ErrorCode.UnknownServerError,
    };

    private sealed record PendingWrite(IReadOnlyList<StateBatch> Batches, Action<ShareError?> Done);
}
