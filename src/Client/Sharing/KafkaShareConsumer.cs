using System.Diagnostics;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Sharing;

/// <summary>Reads records as a member of a share group and acknowledges them individually, as with a queue (KIP-932).
/// Not thread-safe: make one call at a time.</summary>
/// <remarks>
/// <code>
/// await using KafkaShareConsumer consumer = KafkaShareConsumer.Create(new()
/// {
///     BootstrapServers = "127.0.0.1:19092", GroupId = "mails",
///     AcknowledgementMode = AcknowledgementMode.Explicit,
/// });
/// consumer.Subscribe("mails");
/// await foreach (ConsumerRecord record in consumer.ReadAsync(cancellation))
/// {
///     consumer.Acknowledge(record, await TrySend(record) ? AcknowledgeType.Accept : AcknowledgeType.Release);
/// }
/// </code>
/// There is no prefetching, because a record's lock starts when the broker sends it. A record may be
/// delivered more than once (<see cref="ConsumerRecord.DeliveryCount"/>), and records of one partition are not in
/// order.
/// </remarks>
public sealed class KafkaShareConsumer : IAsyncDisposable, IDisposable
{
    private readonly ShareConsumerOptions _options;
    private readonly ClientRuntime _runtime;
    private readonly ClusterClient _cluster;

    // The responses that have arrived, until a call of the application or the upkeep handles them.
    private readonly Inbox _inbox;

    // The membership in the group. It writes the coordinator's assignment into _assignment.
    private readonly ShareGroupClient _group;
    private readonly ShareAssignment _assignment = new();

    // The requests to the partitions' leaders, and the records that they have locked for this consumer.
    private readonly ShareExchange _exchange;

    // Keeps asking for the metadata of a subscribed topic that does not exist yet.
    private readonly MissingTopics _missing;
    private readonly ILogger _logger;
    private readonly MessagingTelemetry _telemetry;

    // These two make a second call or loop throw while one is in progress.
    private readonly ExclusiveUse _polls = new("poll or commit");
    private readonly ExclusiveUse _streams = new("ReadAsync loop");

    // Decides how many records a loop over single records may acquire at a time.
    private readonly StreamPace _pace;

    // Renews locks and sends acknowledgements on a timer, while the application works between two polls.
    private readonly ShareUpkeep _upkeep;

    // Guards the exchange and the assignment against the timer of the upkeep. OnAcknowledged runs outside it.
    private readonly Lock _gate = new();
    private bool _closed;

    private KafkaShareConsumer(ShareConsumerOptions options, ClientRuntime runtime)
    {
        (_options, _runtime) = (options, runtime);
        _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
        _telemetry = new MessagingTelemetry(options.TelemetryId, options.ParseBootstrap()[0], options.GroupId);
        _cluster = new ClusterClient(options, runtime);
        _inbox = new Inbox(runtime);
        _group = new ShareGroupClient(_cluster, options, _assignment, _inbox);
        _exchange = new ShareExchange(_cluster, options, _assignment, _inbox, _group.MemberId);
        _missing = new MissingTopics(_cluster);
        _pace = new StreamPace(options);
        _upkeep = new ShareUpkeep(_exchange, _inbox, runtime, _gate);
        runtime.Continuations.Attach();
    }

    /// <summary>The call that takes records: a poll, a step of a stream, <c>AcquireAsync</c> or
    /// <c>AcquireRemainingAsync</c>. It decides how many records a fetch asks for.</summary>
    private enum Reader
    {
        Poll,
        Stream,
        Parallel,
        Remaining,
    }

    /// <summary>The subscribed topics.</summary>
    public IReadOnlyList<string> Subscription => _group.Subscription.Topics;

    /// <summary>The currently assigned partitions. Other members may read them too.</summary>
    public IReadOnlyCollection<TopicPartition> Assigned => _assignment.Partitions;

    /// <inheritdoc cref="KafkaConsumer.WaitReason"/>
    public string? WaitReason => Subscription.Count == 0 ? null : _cluster.Waits.Reason ?? _missing.Reason;

    /// <summary>The duration of acquisition locks (<c>share.record.lock.duration.ms</c>); null until a broker reports
    /// it.</summary>
    public TimeSpan? AcquisitionLockTimeout =>
        _exchange.Responses.LockTimeoutMs is { } ms ? TimeSpan.FromMilliseconds(ms) : null;

    /// <summary>A callback for the acknowledgement results of each partition. It runs within a poll, commit or close.
    /// Its exceptions are logged.</summary>
    public Action<AcknowledgementOutcome>? OnAcknowledged { get; set; }

    /// <summary>The record that the application was working on when it left a cancelled loop. In implicit mode, a
    /// commit accepts this record, but the next poll releases it, because its work may be incomplete.</summary>
    internal ConsumerRecord? Interrupted { get; set; }

    /// <summary>Creates a share consumer. It connects on first use.</summary>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static KafkaShareConsumer Create(ShareConsumerOptions options) =>
        Create(options, SocketRuntime.Create(options));

    internal static KafkaShareConsumer Create(ShareConsumerOptions options, ClientRuntime runtime)
    {
        options.Validate();
        return new KafkaShareConsumer(options, runtime);
    }

    /// <summary>Replaces the subscription. The group assigns partitions during later polls.</summary>
    public void Subscribe(IEnumerable<string> topics) => _group.Subscribe(GroupSubscription.To(topics));

    public void Subscribe(string topic) => Subscribe([topic]);

    /// <summary>Leaves the group. Acquired records can still be acknowledged.</summary>
    public ValueTask UnsubscribeAsync()
    {
        lock (_gate)
        {
            return _group.LeaveAsync();
        }
    }

    /// <summary>Returns up to <see cref="ShareConsumerOptions.MaxPollRecords"/> records, or none after the timeout. In
    /// implicit mode it accepts the records of earlier polls.</summary>
    /// <exception cref="InvalidOperationException">In explicit mode, records of an earlier poll are not
    /// acknowledged.</exception>
    /// <exception cref="KafkaException">A partition is unreadable, share groups are unavailable, or the membership
    /// failed.</exception>
    public ValueTask<IReadOnlyList<ConsumerRecord>> PollAsync(
        TimeSpan timeout, CancellationToken cancellation = default) =>
        TakeAsync(Reader.Poll, _options.MaxPollRecords, timeout, cancellation);

    /// <summary>Returns records for parallel work, or none after the timeout. The consumer renews their locks until
    /// they are acknowledged. Any thread may acknowledge them, also during a later call.</summary>
    /// <param name="maxUnacknowledged">The most records that the application has at a time, including those of earlier
    /// calls. At this limit, the call waits for an acknowledgement before it fetches.</param>
    /// <exception cref="InvalidOperationException">The mode is implicit.</exception>
    /// <exception cref="KafkaException">See <see cref="PollAsync"/>.</exception>
    public ValueTask<IReadOnlyList<ConsumerRecord>> AcquireAsync(
        int maxUnacknowledged, TimeSpan timeout, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxUnacknowledged);
        RequireExplicit();
        return TakeAsync(Reader.Parallel, maxUnacknowledged, timeout, cancellation);
    }

    /// <summary>Like <see cref="AcquireAsync"/>, but starts no fetch: waits for the fetches in flight, and returns all
    /// records that the application has not received yet. Call it before a close, which would release those records,
    /// and so use up one of their delivery attempts.</summary>
    /// <remarks>It returns after <see cref="ShareConsumerOptions.FetchMaxWait"/> and a second at the latest.</remarks>
    /// <exception cref="InvalidOperationException">The mode is implicit.</exception>
    /// <exception cref="KafkaException">See <see cref="PollAsync"/>.</exception>
    public ValueTask<IReadOnlyList<ConsumerRecord>> AcquireRemainingAsync(CancellationToken cancellation = default)
    {
        RequireExplicit();
        TimeSpan timeout = _options.FetchMaxWait + TimeSpan.FromMilliseconds(ShareExchange.OverdueMs);
        return TakeAsync(Reader.Remaining, int.MaxValue, timeout, cancellation);
    }

    /// <summary>Acknowledges a record. The next poll or commit sends the acknowledgement, or else a timer after 50 ms.
    /// A renewed record must be acknowledged again later.</summary>
    /// <exception cref="InvalidOperationException">The mode is implicit, or the record was already acknowledged or
    /// redelivered.</exception>
    public void Acknowledge(ConsumerRecord record, AcknowledgeType type = AcknowledgeType.Accept)
    {
        RequireExplicit();
        if (!Settle(record, type))
        {
            throw new InvalidOperationException(
                $"{record.TopicPartition} offset {record.Offset} is not held by this consumer");
        }
    }

    /// <summary>Acknowledges a record by partition and offset.</summary>
    /// <exception cref="InvalidOperationException">The mode is implicit, or this consumer does not hold the
    /// record.</exception>
    public void Acknowledge(TopicPartition partition, long offset, AcknowledgeType type = AcknowledgeType.Accept)
    {
        RequireExplicit();
        ConsumerRecord record;
        lock (_gate)
        {
            record = _exchange.Held.Find(partition, offset) is { State: not HeldState.Ready } held
                ? held.Record
                : throw new InvalidOperationException($"{partition} offset {offset} is not held by this consumer");
        }

        Acknowledge(record, type);
    }

    /// <summary>Forgets an unacknowledged record if it has lost its lock, as at a change of its partition's leader, and
    /// the broker is sure to deliver it again. Call it before you begin late work on a record.</summary>
    /// <returns>True if the record is forgotten. Do not handle or acknowledge it then.</returns>
    internal bool ForgetIfLost(ConsumerRecord record)
    {
        lock (_gate)
        {
            HeldRecord? held = _exchange.Held.Find(record.TopicPartition, record.Offset);
            if (held?.Record != record || !held.WillComeAgain(_runtime.NowMs))
            {
                return false;
            }

            _exchange.Held.Drop(held);
            return true;
        }
    }

    /// <summary>Sends the pending acknowledgements and waits for their results. In implicit mode it first accepts all
    /// returned records.</summary>
    /// <returns>The results by partition. <see cref="OnAcknowledged"/> also receives them.</returns>
    /// <exception cref="KafkaException">The call exceeded <c>default.api.timeout.ms</c>.</exception>
    public async Task<IReadOnlyList<AcknowledgementOutcome>> CommitAsync(CancellationToken cancellation = default)
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        using ExclusiveUse.Scope poll = _polls.Enter();
        List<AcknowledgementOutcome> results = [];
        long deadlineMs = _runtime.NowMs + (long)_options.ApiTimeout.TotalMilliseconds;
        while (true)
        {
            long nextMs = deadlineMs;
            bool isPending = SendAcknowledgements(ref nextMs);
            results.AddRange(ReportResults());
            if (!isPending)
            {
                // The timer can have sent a part of a partition's acknowledgements earlier.
                return [.. results.GroupBy(result => (result.Partition, result.Error?.Code)).Select(parts =>
                    parts.First() with { Offsets = [.. parts.SelectMany(part => part.Offsets).Distinct().Order()] })];
            }

            if (_runtime.NowMs >= deadlineMs)
            {
                throw new KafkaException(
                    ErrorCode.RequestTimedOut, "acknowledgements did not complete within default.api.timeout.ms");
            }

            await _upkeep.WaitUntilAsync(nextMs, cancellation).NoContext();
        }
    }

    /// <summary>Like <see cref="CommitAsync"/>, but does not wait. <see cref="OnAcknowledged"/> receives the results
    /// during later calls.</summary>
    public void Commit()
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        long nextMs = long.MaxValue;
        SendAcknowledgements(ref nextMs);
        ReportResults();
    }

    /// <summary>Sends the pending acknowledgements, releases all other records, leaves the group and closes. It does
    /// not implicitly accept the records of the last poll.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
            _upkeep.Dispose();
        }

        _inbox.Close();
        try
        {
            await _exchange.CloseAsync(CoordinatorLink.LeaveTimeout(_options)).NoContext();
            _inbox.Drain();
            ReportResults();
            await _group.LeaveAsync().NoContext();
        }
        finally
        {
            _group.Close();
            await _cluster.DisposeAsync().NoContext();
            await _group.WhenEnded().NoContext();
            await _inbox.DisposeAsync().NoContext();
            _runtime.Continuations.Detach();
        }
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Returns the next record of a stream, or none after the timeout.</summary>
    internal ValueTask<IReadOnlyList<ConsumerRecord>> TakeNextAsync(TimeSpan timeout, CancellationToken cancellation) =>
        TakeAsync(Reader.Stream, limit: 1, timeout, cancellation);

    private async ValueTask<IReadOnlyList<ConsumerRecord>> TakeAsync(
        Reader reader, int limit, TimeSpan timeout, CancellationToken cancellation)
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        using ExclusiveUse.Scope poll = _polls.Enter();
        EndLastPoll(cancellation);
        long beganMs = _runtime.NowMs;
        long deadlineMs = Inbox.DeadlineMs(beganMs, timeout);
        string? errorType = null;
        _pace.OnNextRequested(beganMs);
        _group.OnPollStarted();
        try
        {
            while (true)
            {
                bool isOver = _runtime.NowMs >= deadlineMs;
                lock (_gate)
                {
                    _inbox.Drain();
                    isOver |= reader == Reader.Remaining && !_exchange.IsFetching;
                }

                ReportResults();
                long nextMs = deadlineMs;
                int wanted = reader == Reader.Remaining && !isOver ? 0 : limit;
                List<ConsumerRecord> records = TakeOrFetch(reader, wanted, _runtime.NowMs, ref nextMs);
                if (records.Count > 0 || isOver)
                {
                    ConsumerMetrics.Consumed(_options.TelemetryId, records);
                    foreach (ConsumerRecord record in records)
                    {
                        _telemetry.Consumed(record.Topic, 1);
                    }

                    return records;
                }

                await _upkeep.WaitUntilAsync(nextMs, cancellation).NoContext();
            }
        }
        catch (KafkaException error)
        {
            errorType = KafkaTracing.ErrorTypeOf(error);
            throw;
        }
        finally
        {
            _group.OnPollEnded();
            _telemetry.RecordDuration(MessagingTelemetry.Poll, _runtime.NowMs - beganMs, errorType);
        }
    }

    /// <summary>Starts the <c>process</c> span of a record, with the span of its send as the parent and as a link.
    /// Returns null if no listener samples it.</summary>
    public Activity? StartProcess(ConsumerRecord record) => record.StartProcess(_telemetry);

    /// <summary>Reserves the consumer for one stream of records.</summary>
    internal ExclusiveUse.Scope BeginStream()
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        return Subscription.Count > 0
            ? _streams.Enter()
            : throw new InvalidOperationException("the consumer has nothing to read: call Subscribe first");
    }

    internal void Release(ConsumerRecord record) => Settle(record, AcknowledgeType.Release);

    /// <summary>Acknowledges a record in either mode, unless the application has done so.</summary>
    /// <returns>False if the consumer does not hold the record.</returns>
    internal bool Settle(ConsumerRecord record, AcknowledgeType type)
    {
        lock (_gate)
        {
            if (_closed || _exchange.Held.Find(record.TopicPartition, record.Offset) is not { } held
                || !ReferenceEquals(held.Record, record))
            {
                return false;
            }

            StageAcknowledgement(held, type);
            _upkeep.Schedule();
        }

        _inbox.Wake(); // AcquireAsync may be waiting for room
        return true;
    }

    private void EndLastPoll(CancellationToken cancellation)
    {
        if (Interrupted is not null && _options.AcknowledgementMode == AcknowledgementMode.Implicit)
        {
            Release(Interrupted);
        }

        Interrupted = null;
        lock (_gate)
        {
            AcceptIfImplicit();
            _upkeep.Schedule();
            cancellation.ThrowIfCancellationRequested();
            if (_exchange.Held.Delivered is { Count: > 0 } unacknowledged)
            {
                throw new InvalidOperationException(
                    $"{unacknowledged.Count} records of earlier polls are not acknowledged, the first of "
                    + $"{unacknowledged[0].Partition.Name} at offset {unacknowledged[0].Record.Offset}");
            }
        }
    }

    /// <summary>Takes buffered records. If there are none, it fetches as many as the reader has room for.</summary>
    private List<ConsumerRecord> TakeOrFetch(Reader reader, int limit, long nowMs, ref long nextMs)
    {
        lock (_gate)
        {
            _group.ApplyAssignment();
            _exchange.Responses.ThrowFailure();
            if (Subscription.Count > 0 && _missing.IsRefreshDue(Subscription, [], nowMs, ref nextMs))
            {
                _exchange.Metadata.RequestRefresh();
            }

            HeldRecords held = _exchange.Held;
            held.ReadyNeededUntilMs = nowMs + (long)_options.MaxPollInterval.TotalMilliseconds;
            bool isParallel = reader is Reader.Parallel or Reader.Remaining;
            int room = isParallel ? limit - held.InUseCount : limit;
            List<ConsumerRecord> records =
                held.Take(room, nowMs, holdMs: isParallel ? null : _exchange.Responses.LockTimeoutMs ?? 0);
            if (reader == Reader.Stream && records is [var record])
            {
                _pace.OnDelivered(record, nowMs);
            }

            ShareDemand demand = reader switch
            {
                _ when records.Count > 0 || reader == Reader.Remaining => default,
                Reader.Stream => _pace.NextDemand(),
                Reader.Poll when _options.AcquireMode == ShareAcquireMode.BatchOptimized => ShareDemand.WholeBatches,
                _ => new(room, IsStrict: true),
            };
            _exchange.Start(nowMs, demand, mayLinger: !isParallel && held.ReadyCount > 0, ref nextMs);
            _upkeep.Schedule();
            _exchange.Metadata.RefreshIfNeeded(nowMs, _inbox, ref nextMs);
            return records;
        }
    }

    /// <returns>True while some acknowledgements have no result.</returns>
    private bool SendAcknowledgements(ref long nextMs)
    {
        lock (_gate)
        {
            AcceptIfImplicit();
            _inbox.Drain();
            _exchange.Start(_runtime.NowMs, demand: default, mayLinger: false, ref nextMs);
            _upkeep.Schedule();
            return _exchange.HasPendingAcknowledgements;
        }
    }

    private void RequireExplicit()
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        if (_options.AcknowledgementMode == AcknowledgementMode.Implicit)
        {
            throw new InvalidOperationException(
                "records are acknowledged implicitly; set AcknowledgementMode.Explicit to do it yourself");
        }
    }

    private void StageAcknowledgement(HeldRecord held, AcknowledgeType type)
    {
        if (!Enum.IsDefined(type))
        {
            throw new ArgumentOutOfRangeException(nameof(type), type, "unknown acknowledgement type");
        }

        if (type == AcknowledgeType.Renew)
        {
            _exchange.Held.Renew(held);
        }
        else
        {
            _exchange.Held.Drop(held);
        }

        _exchange.StageAcknowledgement(held, type);
    }

    private void AcceptIfImplicit()
    {
        if (_options.AcknowledgementMode == AcknowledgementMode.Implicit)
        {
            foreach (HeldRecord held in _exchange.Held.DropDelivered())
            {
                _exchange.StageAcknowledgement(held, AcknowledgeType.Accept);
            }
        }
    }

    private List<AcknowledgementOutcome> ReportResults()
    {
        List<AcknowledgementOutcome> results = [];
        while (_exchange.Responses.TryTakeResult(out AcknowledgementOutcome? result))
        {
            results.Add(result!);
            try
            {
                OnAcknowledged?.Invoke(result!);
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                ConsumerLogMessages.CallbackThrew(_logger, exception);
            }
        }

        return results;
    }
}
