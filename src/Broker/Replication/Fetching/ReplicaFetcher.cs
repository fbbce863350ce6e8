using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Copies some of the followed partitions from one leader, in a loop of fetch requests.</summary>
/// <remarks>
/// <para>One request is in flight at a time. It names the log end of each partition, and the leader holds it until
/// there are records. A <see cref="FetchRound"/> appends them, and the next request leaves at once. That request is
/// also the acknowledgement: a fetch from offset 10 tells the leader that this replica has everything below 10. So the
/// logs are flushed before it is sent (<see cref="FlushWait"/>).</para>
/// <para>An error of one partition pauses only that partition. The leader remembers the partitions in a
/// <see cref="FollowerSession"/>, so a request lists only those that have changed. All state belongs to the fetcher's
/// strand. See src/Broker/Replication/README.md.</para>
/// </remarks>
internal sealed class ReplicaFetcher : IDisposable
{
    private const short MaxFetchVersion = 18;
    private const int ThrottlePauseMs = 200;
    private const int GiveWayMs = 5;
    private const int RetriesPerMs = 20; // each retry costs a timer and a part of a request

    private readonly int _leaderId;
    private readonly FetcherServices _services;
    private readonly Strand _strand;
    private readonly Dictionary<(Uuid TopicId, int Index), FetchedPartition> _partitions = [];
    private readonly List<FetchedPartition> _listed = [];
    private readonly FollowerSession _session = new();
    private readonly FetchWindow _window = new();
    private readonly UnflushedCopies _copies = new();
    private readonly FetchFailures _failures;
    private readonly FlushWait _flushes;
    private readonly LeaderLoad _load;
    private readonly IFetchPace _pace;
    private readonly ITimer _retry;
    private readonly Action<RpcResult> _postResponse;
    private readonly Action<FetchRound> _postRoundEnd;
    private IRpcChannel? _channel;
    private int _delayedCount;
    private bool _isBusy;
    private bool _isBackingOff;
    private bool _lastRequestFailed;

    // True if this fetcher has closed the connection while its own request was in flight. The failure of that request
    // is then no error.
    private bool _isAbandoned;
    private bool _isClosed;
    private volatile bool _isDisposed;

    public ReplicaFetcher(int leaderId, bool isInSync, LeaderLoad load, FetcherServices services)
    {
        _leaderId = leaderId;
        IsInSync = isInSync;
        _load = load;
        _pace = isInSync ? new InSyncPace(services.Priority) : new BacklogPace(services.Priority);
        _services = services;
        _strand = new Strand { OnFatalError = services.OnStorageError };
        _failures = new FetchFailures(services.Conditions, leaderId, () => _isDisposed);
        _flushes = new FlushWait(_strand, services.Time, OnFlushesEnded, OnFlushed);
        _postResponse = response => _strand.Post(
            static (fetcher, response) => ((ReplicaFetcher)fetcher!).OnResponse((RpcResult)response!), this, response);
        _postRoundEnd = round => _strand.Post(
            static (fetcher, round) => ((ReplicaFetcher)fetcher!).OnRoundEnded((FetchRound)round!), this, round);
        _retry = services.Time.CreateTimer(
            static state =>
            {
                var fetcher = (ReplicaFetcher)state!;
                fetcher._strand.Post(fetcher.OnRetry);
            },
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>True from the call of <see cref="Dispose"/> on, even while the strand is blocked. Any thread.</summary>
    public bool IsDisposed => _isDisposed;

    /// <summary>False for a fetcher of replicas that catch up.</summary>
    public bool IsInSync { get; }

    public void Add(List<(Partition Partition, int LeaderEpoch)> partitions) => _strand.Post(() =>
    {
        foreach ((Partition partition, int leaderEpoch) in partitions)
        {
            var fetched = new FetchedPartition(partition, leaderEpoch) { Fetcher = this, IsInSync = IsInSync };
            Drop(fetched.Key);
            _partitions.Add(fetched.Key, fetched);
            List(fetched);
            fetched.IsPaused = _services.Tier?.TrySkipAhead(fetched, Resume) == true;
        }

        Pump();
    });

    public void Remove(Partition partition) => _strand.Post(() =>
    {
        Drop((partition.TopicId, partition.TopicPartition.Partition));
        if (_partitions.Count == 0)
        {
            // The fetcher has no partition left, so end its request. The leader may never respond, and a partition that
            // is added later must not wait for that response.
            _isAbandoned = _isBusy;
            _pace.OnStopped();
            _failures.ClearLeader();
            _channel?.Disconnect();
        }
    });

    /// <summary>Ends the backoff early, because the leader may be back or have a new endpoint.</summary>
    public void RetryNow() => _strand.Post(() =>
    {
        if (_isBackingOff)
        {
            OnRetry();
        }
    });

    public void Dispose()
    {
        _isDisposed = true;

        // Do this outside the strand, which may be blocked by a disk that hangs. The fetchers that copy old records
        // would otherwise keep pausing for this one.
        _services.Priority.Remove(_pace);
        _strand.Post(() =>
        {
            _isClosed = true;
            _pace.OnStopped();
            _partitions.Clear();
            _retry.Dispose();
            _channel?.Dispose();
        });
    }

    private void Drop((Uuid, int) key)
    {
        if (_partitions.Remove(key, out FetchedPartition? old))
        {
            old.IsRemoved = true;
            _session.Forget(old);
        }
    }

    /// <summary>Marks a partition to be looked at for the next request.</summary>
    private void List(FetchedPartition partition)
    {
        if (!partition.IsListed && !partition.IsRemoved)
        {
            partition.IsListed = true;
            _listed.Add(partition);
        }

        if (partition is { IsRemoved: false, IsSavingStart: false, Partition.Log: var log }
            && log.DurableStartOffset < log.LogStartOffset)
        {
            SaveStart(partition);
        }
    }

    /// <summary>Checkpoints a new log start while fetching continues, and then tells the leader.</summary>
    private void SaveStart(FetchedPartition fetched)
    {
        fetched.IsSavingStart = true;
        fetched.Partition.Services.LogStarts.Save(fetched.Partition, isSaved => _strand.Post(() =>
        {
            fetched.IsSavingStart = false;
            if (isSaved)
            {
                List(fetched);
                Pump();
            }
        }));
    }

    /// <summary>Sends the next request, unless the last one is not done yet or the fetcher has to wait.</summary>
    private void Pump()
    {
        if (_isBusy || _isBackingOff || _isClosed || _partitions.Count == 0)
        {
            return;
        }

        long brokerEpoch = _services.BrokerEpoch();
        if (brokerEpoch < 0 || _services.EndpointOf(_leaderId) is not { } endpoint)
        {
            _failures.LeaderFailed(brokerEpoch < 0 ? ErrorCode.BrokerIdNotRegistered : ErrorCode.ListenerNotFound);
            BackOff();
            return;
        }

        if (_channel is null || _channel.Target != endpoint)
        {
            _channel?.Dispose();
            _channel = _services.Transport.Open(endpoint, "replication");
            StartSession();
        }

        PauseThrottled();

        // A partition's former fetcher can still append. So the ends are read first, and the flushes then cover them.
        _listed.ForEach(static fetched => fetched.ReadEnd());

        // A flush can end on another thread at any moment, so the partitions are asked only once.
        if (_listed.FindAll(NeedsFlush) is [_, ..] due)
        {
            _isBusy = true;
            _flushes.Begin(due);
            return;
        }

        long nowMs = _services.Time.MonotonicMs();
        if (_pace.MustWait(nowMs))
        {
            RetryAfter(GiveWayMs);
            return;
        }

        Send(_channel, brokerEpoch, nowMs);
    }

    private void Send(IRpcChannel channel, long brokerEpoch, long nowMs)
    {
        ReplicationOptions options = _services.Options;
        var request = new FetchRequest
        {
            ReplicaState = new FetchRequest.ReplicaStateValue
            {
                ReplicaId = options.BrokerId,
                ReplicaEpoch = brokerEpoch,
            },
            MaxWaitMs = Math.Min(options.ReplicaFetchWaitMaxMs, _flushes.MaxPollMs),
            MinBytes = options.ReplicaFetchMinBytes,
            MaxBytes = options.ReplicaFetchResponseMaxBytes,
        };
        int partitionMaxBytes = options.HasFixedFetchSize ? options.ReplicaFetchMaxBytes : _window.Bytes;
        _session.Fill(request, _listed, partitionMaxBytes);
        _listed.Clear();
        if (request.Topics.Count == 0 && !_partitions.Values.Any(static partition => partition.IsInSession))
        {
            _session.Reset(_partitions.Values);
            _pace.OnStopped();
            return;
        }

        (_isBusy, _isAbandoned) = (true, false);
        _window.OnSent(nowMs);
        _pace.OnSending(request, partitionMaxBytes, nowMs);
        TimeSpan timeout = TimeSpan.FromMilliseconds(options.ReplicaSocketTimeoutMs);
        channel.Send(request, MaxFetchVersion, timeout, _postResponse);
    }

    private static bool NeedsFlush(FetchedPartition fetched) =>
        fetched is { IsLeftOut: false, MaySkipFlush: false, Partition.Log.IsFlushDue: true };

    private void OnFlushed(FetchedPartition fetched, bool isFlushed)
    {
        fetched.IsChosenToFlush = false;
        if (!isFlushed && !_isClosed && !fetched.IsRemoved)
        {
            PauseAfterError(fetched, ErrorCode.KafkaStorageError);
        }

        List(fetched);
        Pump();
    }

    private void OnFlushesEnded(long waitedMs, int logs)
    {
        _load.RecordFlush(waitedMs, logs);
        _window.OnStored(_services.Time.MonotonicMs());
        ContinueFetching(isImmediate: true);
    }

    /// <summary>True for a throttled partition that is not caught up while the rate is exceeded (KIP-73).</summary>
    private bool IsThrottled(FetchedPartition fetched) =>
        _services.Throttle.Covers(fetched.Partition.TopicPartition) && !fetched.IsInSync && !fetched.IsCaughtUp
        && _services.Throttle.IsExceeded(_services.Time.MonotonicMs());

    private void PauseThrottled()
    {
        for (int i = _listed.Count - 1; i >= 0; i--)
        {
            FetchedPartition fetched = _listed[i];
            if (!fetched.IsPaused && IsThrottled(fetched))
            {
                fetched.IsPaused = true;
                ResumeLater(fetched, ThrottlePauseMs);
            }
        }
    }

    private void OnResponse(RpcResult result)
    {
        if (_isClosed)
        {
            result.Dispose();
            return;
        }

        long nowMs = _services.Time.MonotonicMs();
        _window.OnEnded(result.Response as FetchResponse, nowMs);
        if (result.Response is not FetchResponse response)
        {
            OnUnreachable(result.Status);
            result.Dispose();
            return;
        }

        _lastRequestFailed = false;
        if (response.ErrorCode != ErrorCode.None)
        {
            ReplicationLogMessages.SessionLost(_services.Logger, _leaderId, response.ErrorCode);
            _failures.LeaderFailed(response.ErrorCode, _channel?.Target);
            bool isSessionError = response.ErrorCode is ErrorCode.FetchSessionIdNotFound
                or ErrorCode.InvalidFetchSessionEpoch or ErrorCode.FetchSessionTopicIdError;
            result.Dispose();
            StartSession();
            ContinueFetching(isImmediate: isSessionError);
            return;
        }

        _failures.ClearLeader();
        _session.Accepted(response.SessionId);
        var size = ResponseSize.Of(response);
        _pace.OnResponse(size, nowMs);
        var round = new FetchRound(_postRoundEnd, result);
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                if (_partitions.TryGetValue((topic.TopicId, data.PartitionIndex), out FetchedPartition? fetched)
                    && fetched.IsInSession)
                {
                    HandlePartition(round, fetched, data);
                }
            }
        }

        round.Run(_services.Offload);
        _load.Record(size, IsInSync, nowMs);
    }

    private void HandlePartition(FetchRound round, FetchedPartition fetched, FetchResponse.PartitionData data)
    {
        switch (data.ErrorCode)
        {
            case ErrorCode.None:
                fetched.LeaderHighWatermark = data.HighWatermark;
                if (_services.Throttle.Covers(fetched.Partition.TopicPartition))
                {
                    _services.Throttle.Record(data.Records?.Length ?? 0, _services.Time.MonotonicMs());
                }

                round.Add(new FollowerStep(fetched, data, round, _services.Logger));
                break;
            case ErrorCode.OffsetOutOfRange:
                // Report the error although the lookup usually resolves it. If the lookups keep failing, the report
                // stays, and shows in the node's health.
                _failures.Failed(fetched, data.ErrorCode, null);
                Pause(fetched);
                new RangeLookup(fetched, _channel!, _services, Resume).Start();
                break;
            case ErrorCode.OffsetMovedToTieredStorage when _services.Tier is { } tier:
                Pause(fetched);
                tier.SkipAhead(fetched, Resume);
                break;
            default:
                PauseAfterError(fetched, data.ErrorCode);
                break;
        }
    }

    private void PauseAfterError(FetchedPartition fetched, ErrorCode error, string? refusal = null)
    {
        _failures.Failed(fetched, error, refusal);
        ReplicationLogMessages.FetchFailed(_services.Logger, fetched.Partition.TopicPartition, _leaderId, error);
        bool isTransient = error is ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownLeaderEpoch
            or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.FencedLeaderEpoch
            or ErrorCode.InconsistentTopicId;

        // Usually one of the two nodes has not received the new epoch yet, so these errors get a short backoff.
        Pause(fetched);
        ReplicationOptions options = _services.Options;
        fetched.RetryMs = Math.Min(
            ReplicationOptions.UnreachableRetryMs, (2 * fetched.RetryMs) + 1 + (_partitions.Count / RetriesPerMs));
        ResumeLater(fetched, isTransient ? fetched.RetryMs : options.ReplicaFetchBackoffMs);
    }

    private void Pause(FetchedPartition fetched)
    {
        fetched.IsPaused = true;
        List(fetched);
    }

    private void ResumeLater(FetchedPartition fetched, int delayMs)
    {
        ITimer? timer = null;
        timer = _services.Time.CreateTimer(
            _ =>
            {
                timer?.Dispose();
                Interlocked.Decrement(ref _delayedCount);
                Resume(fetched);
            },
            null,
            TimeSpan.FromMilliseconds(delayMs + (Interlocked.Increment(ref _delayedCount) / RetriesPerMs)),
            Timeout.InfiniteTimeSpan);
    }

    private void Resume(FetchedPartition fetched) => _strand.Post(() =>
    {
        fetched.IsPaused = false;
        List(fetched);
        Pump();
    });

    private void OnRoundEnded(FetchRound round)
    {
        round.Dispose();
        foreach (FollowerStep step in round.Steps)
        {
            if (step.Error == ErrorCode.None)
            {
                _failures.Succeeded(step.Fetched);
                _copies.Add(step.Fetched, step.UnflushedBytes);
                List(step.Fetched);
            }
            else
            {
                PauseAfterError(step.Fetched, step.Error, step.Refusal);
            }
        }

        foreach (FetchedPartition fetched in _copies.TakeIfFull())
        {
            fetched.IsChosenToFlush = true;
            List(fetched);
        }

        if (_session.IsFull)
        {
            StartSession(); // The leader granted no session, so the next request must name every partition again.
        }

        ContinueFetching(isImmediate: true);
    }

    private void OnUnreachable(RpcStatus status)
    {
        if (!_isAbandoned)
        {
            _failures.LeaderFailed(status, _channel?.Target);
        }

        StartSession();
        bool isImmediate = _isAbandoned || (status == RpcStatus.Disconnected && !_lastRequestFailed);
        _lastRequestFailed = !_isAbandoned;
        ContinueFetching(isImmediate);
    }

    private void StartSession()
    {
        _session.Reset(_partitions.Values);
        foreach (FetchedPartition partition in _partitions.Values)
        {
            List(partition);
        }
    }

    private void ContinueFetching(bool isImmediate)
    {
        _isBusy = false;
        if (isImmediate)
        {
            Pump();
        }
        else
        {
            BackOff();
        }
    }

    private void BackOff()
    {
        _pace.OnStopped();
        RetryAfter(ReplicationOptions.UnreachableRetryMs + (_partitions.Count / RetriesPerMs));
    }

    private void RetryAfter(int delayMs)
    {
        _isBackingOff = true;
        _retry.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
    }

    private void OnRetry()
    {
        _isBackingOff = false;
        Pump();
    }
}
