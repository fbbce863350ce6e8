using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The unfinished records of one assigned partition. The oldest record whose key is free starts first, and
/// each batch starts after the previous batch.</summary>
/// <remarks>An unfinished record before a finished one is a gap: 7 waits for its key, and 8 is handled. A commit stops
/// at the first gap, and the <see cref="Handover"/> tells the next owner what is finished behind it. Records finish on
/// any thread, so the public members take the dispatcher's lock. Only <see cref="TakeNext"/> and <see cref="End"/> are
/// for the dispatcher itself, which holds it.</remarks>
internal sealed class PendingRecords : IDisposable
{
    /// <summary>The most records that may wait for their key while records of other keys overtake them. The metadata of
    /// a commit has room to list that many gaps.</summary>
    public const int MaxGaps = 500;

    private readonly Dispatcher _dispatcher;
    private readonly ResilientConsumerOptions _options;
    private readonly Lock _lock;
    private readonly int _batchSize;
    private readonly bool _hasOneLane;

    // A record goes from the backlog to the KeyLane of its key. A lane is in _ready when it has finished one record and
    // its next record waits to start.
    private readonly Queue<ConsumerRecord> _backlog = [];
    private readonly Dictionary<int, KeyLane> _lanes = [];
    private readonly PriorityQueue<KeyLane, long> _ready = new();
    private readonly Stack<KeyLane> _spareLanes = [];

    // The records that have succeeded before their turn, as witnesses (see OutageJudge).
    private readonly HashSet<ConsumerRecord> _handledEarly = [];
    private int _gaps;
    private int _delayed;
    private volatile int _lanesBesideShared;

    private readonly CancellationTokenSource _closed;
    private readonly CancellationTokenSource _aborted = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ConsumerRecord? _lastFinished;
    private int _busyLanes;

    private ITimer? _batchTimer;
    private bool _isBatchDue;
    private TaskCompletionSource? _room;
    private long _roomBytes;
    private long _bytes;
    private int _count;

    public PendingRecords(Dispatcher dispatcher, RetryStage stage, ResilientConsumerOptions options)
    {
        (_dispatcher, Stage, _options, _lock) = (dispatcher, stage, options, dispatcher.Lock);
        _closed = CancellationTokenSource.CreateLinkedTokenSource(Runner.Halted);
        _hasOneLane = Runner.KeepsOrder && (options.MaxConcurrency == 1 || Runner.Batching is not null);

        // A record of a retry topic has failed before and is due at its own time, so it is never put into a batch.
        _batchSize = stage.Delay is null ? Runner.Batching?.MaxSize ?? 1 : 1;

        // The tokens are read once, here. An abandoned call can still use them after their sources are disposed, when
        // the property Token would throw.
        (Closed, Aborted) = (_closed.Token, _aborted.Token);
    }

    public RetryStage Stage { get; }

    /// <summary>Prevents further calls.</summary>
    public CancellationToken Closed { get; }

    /// <summary>Cancels the running calls.</summary>
    public CancellationToken Aborted { get; }

    /// <summary>True while the partition is in the queue of the dispatcher.</summary>
    public bool AwaitsTurn { get; set; }

    /// <summary>The time at which the worker got the partition, in Unix milliseconds on the host's clock.</summary>
    public long AssignedAtMs { get; init; }

    public OffsetAndMetadata? Committed { get; set; }

    public Handover Handover { get; } = new();

    public bool IsPaused { get; set; }

    /// <summary>The start and the length of the partition's pause, if its next record is a retry that is not due
    /// yet.</summary>
    public (long Since, TimeSpan Length)? Postponed { get; set; }

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The offset that commits must not pass, with its leader epoch; null if all records are finished.
    /// </summary>
    /// <remarks>After a truncation, old and new records can be pending together. The lowest epoch makes the next owner
    /// go back to the point at which they diverge.</remarks>
    public OffsetAndMetadata? FirstUnfinished
    {
        get
        {
            lock (_lock)
            {
                ConsumerRecord[] firsts =
                    [.. _lanes.Values.Select(it => it.FirstUnfinished).OfType<ConsumerRecord>(), .. _backlog.Take(1)];
                return firsts.Length == 0
                    ? null
                    : new(firsts.Min(record => record.Offset), LeaderEpoch: firsts.Min(record => record.LeaderEpoch));
            }
        }
    }

    /// <summary>True while a key waits for a retry, and so holds back the commit.</summary>
    public bool HasDelayedKey => Volatile.Read(ref _delayed) > 0;

    private LaneRunner Runner => _dispatcher.Runner;

    public bool IsFull(long maxBytes)
    {
        // A key can wait for its retry for minutes, and only the memory may then keep other keys from being fetched.
        lock (_lock)
        {
            int waiting = HasDelayedKey ? _delayed + _gaps : 0;
            return _count - waiting >= Math.Max(_options.MaxPendingRecords, _batchSize) || _bytes >= maxBytes;
        }
    }

    /// <summary>Returns the offsets above a commit that need no further call, or null.</summary>
    public FinishedOffsets? FinishedAbove(long commit)
    {
        lock (_lock)
        {
            if (_lastFinished is not { } last || last.Offset <= commit)
            {
                return null;
            }

            IEnumerable<ConsumerRecord> unfinished = _lanes.Values
                .SelectMany(lane => lane.Records.Skip(lane.Finished).Concat(lane.Behind))
                .Concat(_backlog).Except(_handledEarly);
            string group = _options.Consumer.GroupId!;
            return Runner.KeepsOrder
                ? FinishedOffsets.BetweenByKey(commit, last, unfinished, group)
                : FinishedOffsets.Between(commit, last, unfinished.Select(record => record.Offset), group);
        }
    }

    /// <summary>Completes when the partition is below its limits.</summary>
    public Task WhenNotFull(long maxBytes)
    {
        lock (_lock)
        {
            _roomBytes = maxBytes;
            return IsFull(maxBytes)
                ? (_room ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                : Task.CompletedTask;
        }
    }

    /// <summary>Queues a record for the next <see cref="Dispatch"/>, and returns the bytes that it holds.</summary>
    public long Add(ConsumerRecord record)
    {
        long size = PendingLimit.SizeOf(record);
        lock (_lock)
        {
            _backlog.Enqueue(record);
            _bytes += size;
            _count++;
            if (_backlog.Count % _batchSize == 1)
            {
                _isBatchDue = false;
                _batchTimer?.Dispose();
                _batchTimer = Runner.Batching!.Time.CreateTimer(
                    _ => MakeBatchDue(), null, Runner.Batching.MaxWait, Timeout.InfiniteTimeSpan);
            }
        }

        return size;
    }

    /// <summary>Starts the records that are ready. The poll loop calls this also without new records: if a call has
    /// begun to hang, other keys may now overtake more than <c>MaxGaps</c> records.</summary>
    public void Dispatch()
    {
        if (Bytes > 0)
        {
            lock (_lock)
            {
                _dispatcher.Offer(this);
            }
        }
    }

    /// <summary>Lets a batch start before it is full, because no further record can arrive.</summary>
    public void EndBatchWait()
    {
        lock (_lock)
        {
            if (!_lanes.ContainsKey(KeyLane.SharedKey) && _backlog.Count < _batchSize)
            {
                MakeBatchDue();
            }
        }
    }

    /// <summary>Starts no further call, and cancels those that still run after the drain timeout.</summary>
    /// <param name="isLost">True if the partition may have another owner already, which leaves no time.</param>
    public async Task DrainAsync(bool isLost)
    {
        await _closed.CancelAsync();
        Task drained;
        lock (_lock)
        {
            drained = _busyLanes == 0 || isLost ? Task.CompletedTask : _drained.Task;
        }

        await Runner.State.DrainAsync(drained, _options.DrainTimeout);
        LogAbandoned(isLost);
        await _aborted.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Returns the lane of the oldest record that may start, or null. The caller holds the lock, runs the
    /// lane's records, and then calls <see cref="End"/>.</summary>
    public KeyLane? TakeNext()
    {
        if (Closed.IsCancellationRequested)
        {
            return null;
        }

        if (_ready.TryDequeue(out KeyLane? lane, out _))
        {
            int count = Math.Min(lane.Behind.Count, _batchSize);
            _gaps -= count;
            return Start(lane, lane.Behind, count);
        }

        while (_backlog.TryPeek(out ConsumerRecord? record) && (_backlog.Count >= _batchSize || _isBatchDue))
        {
            int key = LaneKeyOf(record);
            if (!_lanes.TryGetValue(key, out lane))
            {
                Queue<ConsumerRecord> source = _hasOneLane && _lanesBesideShared > 0 ? TakeFreeRecords() : _backlog;
                return source.Count == 0 ? null : Start(AddLane(key), source, Math.Min(source.Count, _batchSize));
            }

            if (_hasOneLane || (_gaps >= MaxGaps && !HasStalledLane()))
            {
                break;
            }

            lane.Behind.Enqueue(_backlog.Dequeue());
            _gaps++;
        }

        return null;
    }

    /// <summary>Takes a lane back after its run. The caller holds the lock.</summary>
    /// <param name="isFinished">False if the run was given up. The lane then stays, and holds back the commit.</param>
    public void End(KeyLane lane, bool isFinished)
    {
        _busyLanes--;
        if (isFinished)
        {
            Array.Clear(lane.Records);
            if (lane.FirstUnfinished is { } next)
            {
                _ready.Enqueue(lane, next.Offset);
            }
            else
            {
                RemoveLane(lane);
            }
        }

        if (_busyLanes == 0 && Closed.IsCancellationRequested)
        {
            _drained.TrySetResult();
        }
    }

    /// <summary>Marks the next records of a lane as finished, so that they may be committed, and frees their
    /// memory.</summary>
    public void Release(KeyLane lane, ArraySegment<ConsumerRecord> part)
    {
        lock (_lock)
        {
            foreach (ConsumerRecord record in part)
            {
                _bytes -= PendingLimit.SizeOf(record);
                _handledEarly.Remove(record);
            }

            _count -= part.Count;
            ConsumerRecord last = _lastFinished?.Offset > part[^1].Offset ? _lastFinished : part[^1];
            _lastFinished = _count > 0 ? last : null; // an idle partition must not hold on to a record's bytes
            lane.Finished += part.Count;
            EndDelay(lane);
            if (_room is not null && !IsFull(_roomBytes))
            {
                _room.SetResult();
                _room = null;
            }
        }
    }

    /// <summary>Notes that a lane's record has failed or is not due yet, so that the dispatcher runs other lanes while
    /// it waits.</summary>
    public void StepAside(KeyLane lane)
    {
        lock (_lock)
        {
            _dispatcher.StepAside(lane);
        }
    }

    /// <summary>Notes that a lane's record waits for a retry, and with it the later records of its key.</summary>
    public void BeginDelay(KeyLane lane)
    {
        lock (_lock)
        {
            int key = KeyOf(lane.Records[lane.Finished]);
            int unfinished = lane.Records.Skip(lane.Finished).Concat(lane.IsShared ? _backlog : [])
                .Count(record => KeyOf(record) == key);
            _delayed += unfinished - lane.Delayed;
            (lane.IsStuck, lane.Delayed) = (true, unfinished);
        }
    }

    /// <summary>Returns true if a record of the shared lane must follow an earlier one that has left that lane.
    /// </summary>
    public bool HasOwnLane(KeyLane from, ConsumerRecord record)
    {
        if (_lanesBesideShared == 0 || !from.IsShared)
        {
            return false;
        }

        lock (_lock)
        {
            return _lanes.ContainsKey(KeyOf(record));
        }
    }

    /// <summary>Moves the next record of the shared lane to the lane of its key, so that it blocks no other key.
    /// </summary>
    public void MoveToOwnLane(KeyLane shared, ConsumerRecord record)
    {
        lock (_lock)
        {
            int key = KeyOf(record);
            if (!_lanes.TryGetValue(key, out KeyLane? own))
            {
                own = AddLane(key);
                _ready.Enqueue(own, record.Offset);
            }

            own.Behind.Enqueue(record);
            _gaps++;
            shared.Finished++;
            shared.Running = null;
            EndDelay(shared);
            _dispatcher.Offer(this);
        }
    }

    /// <summary>Notes that one of the <see cref="Following"/> records has succeeded before its turn.</summary>
    public void MarkHandled(ConsumerRecord witness)
    {
        lock (_lock)
        {
            _handledEarly.Add(witness);
            _lastFinished = _lastFinished?.Offset > witness.Offset ? _lastFinished : witness;
        }
    }

    /// <summary>Returns the next records that cannot start before a lane's first unfinished one has ended, and that
    /// may be tried ahead of it. None of them has the key of an earlier record that is left out.</summary>
    /// <param name="mayStart">Returns false for a record that must wait for its turn.</param>
    /// <param name="mayRepeatKeys">True to include records with the key of the first one, or of each other.</param>
    public ConsumerRecord[] Following(KeyLane lane, int count, Func<ConsumerRecord, bool> mayStart, bool mayRepeatKeys)
    {
        lock (_lock)
        {
            HashSet<int> blocked = mayRepeatKeys ? [] : [KeyOf(lane.Records[lane.Finished])];
            IEnumerable<ConsumerRecord> following = lane.Records.Skip(lane.Finished + 1).Concat(lane.Behind)
                .Concat(_backlog.Where(record => LaneKeyOf(record) == lane.Key));
            return [.. following.Where(IsFree).Take(count)];

            bool IsFree(ConsumerRecord record)
            {
                int key = KeyOf(record);
                if (_handledEarly.Contains(record) || blocked.Contains(key) || HasOwnLane(lane, record))
                {
                    return false;
                }

                bool starts = mayStart(record);
                if (!starts || !mayRepeatKeys)
                {
                    blocked.Add(key);
                }

                return starts;
            }
        }
    }

    public void Dispose()
    {
        _batchTimer?.Dispose();
        _closed.Dispose();
        _aborted.Dispose();
    }

    // True if records wait behind one that keeps failing or whose call hangs. Their key may never catch up, so the
    // limit MaxGaps must not stop the other keys then.
    private bool HasStalledLane() => HasDelayedKey || _lanes.Values.Any(lane => lane.Behind.Count > 0
        && (lane.IsStuck || _dispatcher.Time.GetElapsedTime(lane.StartedAt) > _options.DrainTimeout));

    // Takes the next batch of the shared lane from the backlog. The records of keys that have left that lane go
    // straight to their own lanes, because each of them would otherwise cut the batch in two.
    private Queue<ConsumerRecord> TakeFreeRecords()
    {
        Queue<ConsumerRecord> free = [];
        while (free.Count < _batchSize && _backlog.TryDequeue(out ConsumerRecord? record))
        {
            KeyLane? own = _lanes.GetValueOrDefault(KeyOf(record));
            (own?.Behind ?? free).Enqueue(record);
            _gaps += own is null ? 0 : 1;
        }

        return free;
    }

    private void EndDelay(KeyLane lane)
    {
        _delayed -= lane.Delayed;
        lane.Delayed = 0;
        lane.IsStuck = false;
    }

    private KeyLane Start(KeyLane lane, Queue<ConsumerRecord> source, int count)
    {
        lane.Start(source, count, _dispatcher.Time.GetTimestamp());
        _busyLanes++;
        return lane;
    }

    private KeyLane AddLane(int key)
    {
        KeyLane lane = _lanes[key] = _spareLanes.TryPop(out KeyLane? spare) ? spare : new(this);
        lane.Key = key;
        _lanesBesideShared += lane.IsShared ? 0 : 1;
        return lane;
    }

    private void RemoveLane(KeyLane lane)
    {
        _lanes.Remove(lane.Key);
        _lanesBesideShared -= lane.IsShared ? 0 : 1;
        if (_spareLanes.Count < _options.MaxConcurrency)
        {
            _spareLanes.Push(lane);
        }
    }

    private void MakeBatchDue()
    {
        lock (_lock)
        {
            _isBatchDue = true;
            _dispatcher.Offer(this);
        }
    }

    private int LaneKeyOf(ConsumerRecord record) => _hasOneLane ? KeyLane.SharedKey : KeyOf(record);

    // Returns a hash of the record's key, which is odd and so never that of the shared lane. A collision only makes two
    // keys wait for each other.
    private int KeyOf(ConsumerRecord record)
    {
        if (record.Key is not { } key || !Runner.KeepsOrder)
        {
            return (record.Offset.GetHashCode() << 1) | 1;
        }

        HashCode hash = default;
        hash.AddBytes(key.Span);
        return hash.ToHashCode() | 1;
    }

    private void LogAbandoned(bool isLost)
    {
        ConsumerRecord[] records;
        ConsumerRecord? stuck;
        lock (_lock)
        {
            records = [.. _lanes.Values.SelectMany(lane => lane.Running ?? []).OrderBy(record => record.Offset)];
            stuck = _lanes.Values.Where(it => it.IsStuck).Select(it => it.FirstUnfinished).MinBy(it => it?.Offset);
        }

        if (stuck is not null)
        {
            ServiceLogMessages.WaitAbandoned(Runner.State.Logger, stuck.TopicPartition, stuck.Offset);
        }

        if (records is not [{ TopicPartition: var partition, Offset: long first }, ..])
        {
            return;
        }

        if (isLost)
        {
            ServiceLogMessages.WorkLost(Runner.State.Logger, partition, first, records[^1].Offset);
        }
        else
        {
            ServiceLogMessages.WorkAbandoned(
                Runner.State.Logger, partition, first, records[^1].Offset, _options.DrainTimeout);
        }
    }
}
