using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Holds the state of one partition while this node leads it, and runs operations on that state.</summary>
/// <remarks>Runs on one strand. An operation's records are appended and replayed before the next operation runs.
/// Decisions therefore see all earlier writes, and responses reflect only committed state.</remarks>
internal sealed class CoordinatorShard<TState>
    where TState : class, ICoordinatorState
{
    private const int MaxInlineResponses = 32;

    private readonly CoordinatorOptions<TState> _options;
    private readonly Strand _strand;
    private readonly ShardTimers _timers;
    private readonly CommitQueue _commits;
    private readonly BatchWriter _writer;
    private readonly ShardFailures _failures;
    private readonly TState _state;
    private readonly Queue<Operation> _queue = [];
    private readonly HashSet<IDeferredResponse> _pendingResponses = [];
    private ITimer? _start;
    private long _writtenTo;
    private bool _isAppending;
    private int _leaderEpoch;
    private int _status = (int)ErrorCode.CoordinatorLoadInProgress;

    public CoordinatorShard(CoordinatorOptions<TState> options, Partition partition, int leaderEpoch)
    {
        _options = options;
        Partition = partition;
        LeaderEpoch = leaderEpoch;
        _strand = new Strand
        {
            OnFatalError = options.OnFatalError,
            Dispatcher = options.Offload is null ? null : Dispatch,
        };
        _timers = new ShardTimers(options.Time, operation => Run(null, _ => operation()));
        _commits = new CommitQueue(options.Time, options.WriteTimeoutMs, () => _strand.Post(ExpireCommits));
        _writer = new BatchWriter(options.Compression);
        _failures = new ShardFailures(options.Conditions, partition, () => IsClosed);
        _state = options.NewState(Index, _timers);
    }

    public Partition Partition { get; }

    public int Index => Partition.TopicPartition.Partition;

    /// <summary>Grows when the leader is elected again. Any thread.</summary>
    public int LeaderEpoch
    {
        get => Volatile.Read(ref _leaderEpoch);
        set => Volatile.Write(ref _leaderEpoch, value);
    }

    /// <summary>None while the shard accepts operations. Any thread.</summary>
    public ErrorCode Status => (ErrorCode)Volatile.Read(ref _status);

    private bool IsClosed => Status == ErrorCode.NotCoordinator;

    /// <inheritdoc cref="CoordinatorRuntime{TState}.Count"/>
    public int Count(Func<TState, int> counter) => counter(_state);

    /// <summary>Starts loading the log, off the partition's thread.</summary>
    public void Load() => _start = _options.Time.CreateTimer(
        _ => _strand.Post(LoadLog), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);

    /// <summary>Queues an operation. It runs after the records of earlier operations are appended. Any
    /// thread.</summary>
    public void Run(IDeferredResponse? deferred, Func<TState, CoordinatorDecision> operation)
    {
        if (Status is var status && status != ErrorCode.None)
        {
            deferred?.Fail(status);
            return;
        }

        _strand.Post(() => Enqueue(new Operation(deferred, operation)));
    }

    /// <summary>Any thread.</summary>
    public void OnHighWatermark() => _strand.Post(ReleaseCommits);

    /// <summary>Closes the shard and fails all pending responses with <paramref name="error"/>. Any thread.</summary>
    public void Close(ErrorCode error)
    {
        Volatile.Write(ref _status, (int)ErrorCode.NotCoordinator);
        _strand.Post(() => OnClosed(error));
    }

    // One callback can complete all pending responses, as at the end of a rebalance. The posting thread would then
    // keep producers or replication waiting. Offloading every callback would cost each heartbeat a wake-up.
    private void Dispatch(Action drain)
    {
        if (_pendingResponses.Count > MaxInlineResponses)
        {
            _options.Offload!(drain);
        }
        else
        {
            drain();
        }
    }

    private void LoadLog()
    {
        _start?.Dispose();
        if (IsClosed)
        {
            return;
        }

        if (Replay() is { } reason)
        {
            _failures.LoadFailed(reason);
            return;
        }

        CoordinatorLogMessages.Loaded(_options.Logger, Partition.TopicPartition, _writtenTo, LeaderEpoch);
        if (Interlocked.CompareExchange(
            ref _status, (int)ErrorCode.None, (int)ErrorCode.CoordinatorLoadInProgress)
            == (int)ErrorCode.CoordinatorLoadInProgress)
        {
            _state.Loaded(); // sets timers, whose operations are rejected while loading
        }
    }

    /// <summary>Returns null if the whole log was replayed, otherwise the reason.</summary>
    private string? Replay()
    {
        try
        {
            return ShardLoader.TryLoad(Partition.Log, _options.Kind, _state, () => IsClosed, out _writtenTo)
                ? null
                : "log read failed; check the disk";
        }
        catch (Exception error) when (error is InvalidDataException or OutOfMemoryException)
        {
            return error.Message;
        }
    }

    private void Enqueue(Operation operation)
    {
        if (IsClosed)
        {
            operation.Response?.Fail(ErrorCode.NotCoordinator);
            return;
        }

        _queue.Enqueue(operation);
        Pump();
    }

    private void Pump()
    {
        while (!_isAppending && !IsClosed && _queue.TryDequeue(out Operation? operation))
        {
            TrackResponse(operation.Response);
            _state.Committed(Partition.HighWatermark);
            CoordinatorDecision decision = operation.Decide(_state);
            if (decision.HasWrites)
            {
                Append(decision, operation.Response, first: 0);
                continue;
            }

            decision.Appended?.Invoke();
            if (decision.Committed is not null)
            {
                Await(decision, operation.Response);
            }
        }
    }

    private void TrackResponse(IDeferredResponse? deferred)
    {
        if (deferred is not null && _pendingResponses.Add(deferred))
        {
            deferred.OnCompleted(completed => _pendingResponses.Remove(completed));
        }
    }

    private void Append(CoordinatorDecision decision, IDeferredResponse? deferred, int first)
    {
        LogOptions log = Partition.Log.Options;
        int next = first;
        Memory<byte> batch = _writer.Write(
            decision, _options.Time.WallClockMs(), Math.Min(log.MaxMessageBytes, log.SegmentBytes), ref next);
        if (batch.IsEmpty)
        {
            _writer.Trim();
            Fail(decision, deferred, ErrorCode.MessageTooLarge);
            return;
        }

        _isAppending = true;
        var append = new LeaderAppend(
            batch,
            AppendOrigin.Coordinator,
            IsVerificationRequired: decision.Verification is not null,
            Verification: decision.Verification ?? 0,
            BumpsEpoch: decision.End?.BumpsEpoch ?? false);
        Partition.Append(
            append, LeaderEpoch, result => _strand.Post(() => OnAppended(decision, deferred, first, next, result)));
    }

    private void OnAppended(
        CoordinatorDecision decision, IDeferredResponse? deferred, int first, int next, LogAppendResult result)
    {
        _isAppending = false;
        _writer.Trim();
        if (IsClosed)
        {
            return;
        }

        if (result.IsSuccess)
        {
            Replay(decision, first, next, result.BaseOffset);
            _writtenTo = result.LastOffset + 1;
            if (deferred is null)
            {
                _failures.Written();
            }

            if (next < decision.Records.Count)
            {
                Append(decision, deferred, next);
            }
            else
            {
                decision.Appended?.Invoke();
                Await(decision, deferred);
            }
        }
        else
        {
            Fail(decision, deferred, result.Error);
        }

        Pump();
    }

    private void Replay(CoordinatorDecision decision, int first, int next, long baseOffset)
    {
        if (decision.End is { } end)
        {
            _state.ReplayMarker(end.Producer, end.IsCommit);
            return;
        }

        if (!decision.IsReplayed)
        {
            return;
        }

        for (int i = first; i < next; i++)
        {
            CoordinatorRecord record = decision.Records[i];
            _state.Replay(baseOffset++, record.Key, record.Value, decision.Producer);
        }
    }

    private void Await(CoordinatorDecision decision, IDeferredResponse? deferred)
    {
        _commits.Add(_writtenTo, decision, error => Fail(decision, deferred, error));
        _commits.Release(Partition.HighWatermark);
    }

    private void ReleaseCommits()
    {
        if (!IsClosed)
        {
            _commits.Release(Partition.HighWatermark);
        }
    }

    private void ExpireCommits()
    {
        if (!IsClosed)
        {
            _commits.Expire();
        }
    }

    private void Fail(CoordinatorDecision decision, IDeferredResponse? deferred, ErrorCode error)
    {
        if (deferred is null && decision.HasWrites && error != ErrorCode.NotLeaderOrFollower)
        {
            // No client gets this error. After a change of the leader, the new one does the work.
            _failures.WriteFailed(decision.Records.Count, error);
        }

        decision.Failed?.Invoke(error);
        deferred?.Fail(error);
    }

    private void OnClosed(ErrorCode error)
    {
        _start?.Dispose();
        _state.Unloaded();
        _timers.Dispose();
        _commits.Dispose();
        foreach (Operation operation in _queue)
        {
            TrackResponse(operation.Response);
        }

        _queue.Clear();
        foreach (IDeferredResponse deferred in _pendingResponses.ToArray())
        {
            deferred.Fail(error);
        }

        if (!_isAppending)
        {
            _writer.Dispose();
        }

        CoordinatorLogMessages.Closed(_options.Logger, Partition.TopicPartition, LeaderEpoch);
    }

    private sealed record Operation(IDeferredResponse? Response, Func<TState, CoordinatorDecision> Decide);
}
