using System.Diagnostics;
using System.Text.RegularExpressions;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Consumer;

/// <summary>Reads records from partitions that a group or the caller assigns. Not thread-safe: make one call at a
/// time.</summary>
/// <remarks>
/// <code>
/// await using KafkaConsumer consumer = KafkaConsumer.Create(new()
/// {
///     BootstrapServers = "127.0.0.1:19092", GroupId = "billing",
/// });
/// consumer.Subscribe("flights");
/// await consumer.ConsumeAsync((record, stopping) => SaveAsync(record.Value, stopping), cancellation);
/// </code>
/// While the caller processes records, the consumer prefetches the next ones, up to
/// <see cref="ConsumerOptions.PrefetchMaxBytes"/>. Heartbeats run in the background.
/// </remarks>
public sealed class KafkaConsumer : IAsyncDisposable, IDisposable
{
    private const long MaxStepIntervalMs = 100;

    // A close gives its last requests a short extra time after this timeout. Together they stay within the 30 s that
    // Java's consumer allows.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(28);

    private readonly ConsumerOptions _options;
    private readonly ClientRuntime _runtime;
    private readonly ClusterClient _cluster;
    private readonly Inbox _inbox;
    private readonly Assignment _assignment;
    private readonly Fetches _fetches;
    private readonly OffsetLookups _lookups;
    private readonly ConsumerGroupClient? _group;
    private readonly ILogger _logger;
    private readonly MessagingTelemetry _telemetry;
    private readonly ExclusiveUse _polls = new("poll");
    private bool _closed;

    private KafkaConsumer(ConsumerOptions options, ClientRuntime runtime)
    {
        _options = options;
        _runtime = runtime;
        _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
        _telemetry = new MessagingTelemetry(options.TelemetryId, options.ParseBootstrap()[0], options.GroupId);
        _cluster = new ClusterClient(options, runtime);
        _inbox = new Inbox(runtime);
        _assignment = new Assignment(_cluster, options);
        _fetches = new Fetches(_cluster, options, _assignment, _inbox, new FetchBudget(options));
        Loop = new ReadLoop(_assignment, options.CommitsAutomatically);
        _group = options.GroupId is null
            ? null
            : new ConsumerGroupClient(this, _cluster, options, _assignment, _inbox);
        _lookups = new OffsetLookups(_cluster, options, _assignment, _inbox) { Commits = _group?.Commits };
        if (options is { ExpectsOffsetStore: true, CommitsAutomatically: true })
        {
            _cluster.Waits.Warn(
                "enable.auto.offset.store=false has no effect, so records can be committed before they are processed. "
                + "Read with ConsumeAsync, or set enable.auto.commit=false and call CommitAsync");
        }

        runtime.Continuations.Attach();
    }

    /// <summary>The options that the consumer was created with.</summary>
    public ConsumerOptions Options => _options;

    /// <summary>The currently assigned partitions.</summary>
    public IReadOnlyCollection<TopicPartition> Assigned => _assignment.Partitions;

    /// <summary>The subscribed topics, or the topics that the pattern has matched so far.</summary>
    public IReadOnlyList<string> Subscription => _group?.Subscription.Topics ?? [];

    /// <summary>The member's identity, for committing offsets in a transaction (KIP-447).</summary>
    /// <exception cref="InvalidOperationException">The consumer has no group id.</exception>
    public ConsumerGroupMetadata GroupMetadata =>
        Group.Identity with { BeforeCommit = Group.Commits.StoreStartsAsync };

    /// <summary>A partition, topic or coordinator that the consumer keeps trying, with its error, or a rebalance that
    /// takes unusually long; null if there is none. Any thread can read it.</summary>
    public string? WaitReason => _cluster.Waits.Reason ?? _group?.MissingTopic ?? _group?.RebalanceWait;

    internal ReadLoop Loop { get; }

    private ConsumerGroupClient Group =>
        _group ?? throw new InvalidOperationException("the consumer has no GroupId");

    /// <summary>Creates a consumer. It connects on first use.</summary>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static KafkaConsumer Create(ConsumerOptions options) => Create(options, SocketRuntime.Create(options));

    internal static KafkaConsumer Create(ConsumerOptions options, ClientRuntime runtime)
    {
        options.Validate();
        return new KafkaConsumer(options, runtime);
    }

    /// <summary>Replaces the subscription. The group assigns partitions during later polls.</summary>
    /// <exception cref="InvalidOperationException">There is no group id, or partitions are assigned
    /// manually.</exception>
    public void Subscribe(IEnumerable<string> topics, IRebalanceListener? listener = null) =>
        Subscribe(GroupSubscription.To(topics), null, listener);

    public void Subscribe(string topic, IRebalanceListener? listener = null) => Subscribe([topic], listener);

    /// <summary>Subscribes to all topics that match a pattern, except internal ones. The client does the
    /// matching.</summary>
    public void Subscribe(Regex pattern, IRebalanceListener? listener = null) =>
        Subscribe(GroupSubscription.Nothing, pattern, listener);

    /// <summary>Subscribes to all topics that match an RE2 pattern. The brokers do the matching (KIP-848).</summary>
    /// <exception cref="InvalidOperationException">The consumer uses the classic protocol.</exception>
    public void SubscribePattern(string re2, IRebalanceListener? listener = null)
    {
        if (_options.GroupProtocol == GroupProtocol.Classic)
        {
            throw new InvalidOperationException("SubscribePattern requires GroupProtocol.Consumer");
        }

        Subscribe(new GroupSubscription([], re2), null, listener);
    }

    /// <summary>Commits if auto commit is enabled, releases all partitions and leaves the group.</summary>
    public async ValueTask UnsubscribeAsync(CancellationToken cancellation = default)
    {
        if (_group is { IsSubscribed: true } group)
        {
            await group.LeaveAsync(isPermanent: true, notifiesCoordinator: true, cancellation).NoContext();
        }

        _assignment.Assign([]);
    }

    /// <summary>Replaces the assignment manually. Partitions that stay keep their position. A configured group is used
    /// only to store offsets.</summary>
    /// <exception cref="InvalidOperationException">The consumer has a subscription.</exception>
    public void Assign(IEnumerable<TopicPartition> partitions)
    {
        if (_group is { IsSubscribed: true })
        {
            throw new InvalidOperationException("the consumer is subscribed; call UnsubscribeAsync before Assign");
        }

        _assignment.Assign(partitions);
    }

    /// <summary>Selects the topics to which <see cref="OffsetReset.Earliest"/> applies, whatever the options say.
    /// A partition with a valid committed offset still continues there.</summary>
    internal void ReadFromBeginning(Predicate<string> topics) => _assignment.IsReadFromBeginning = topics;

    /// <summary>Sets the offset of the next record to read.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void Seek(TopicPartition partition, long offset) => _assignment[partition].MoveTo(offset, epoch: -1);

    /// <summary>Sets the offset of the next record to read, with its leader epoch. Commits then carry that epoch, so
    /// that the next reader notices a truncation of the log (KIP-320).</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void Seek(TopicPartition partition, long offset, int leaderEpoch) =>
        _assignment[partition].MoveTo(offset, leaderEpoch);

    /// <summary>Seeks to the start of the log. The next poll looks up the offset.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void SeekToBeginning(TopicPartition partition) =>
        _assignment[partition].Reset(OffsetLookups.EarliestTimestamp);

    /// <summary>Seeks to the end of the log. The next poll looks up the offset.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void SeekToEnd(TopicPartition partition) => _assignment[partition].Reset(OffsetLookups.LatestTimestamp);

    /// <summary>Seeks to the first record at or after the given time, or to the end if there is none.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void SeekToTime(TopicPartition partition, DateTimeOffset time) =>
        _assignment[partition].Reset(time.ToUnixTimeMilliseconds());

    /// <summary>Stops fetching and returning the records of an assigned partition.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void Pause(TopicPartition partition) => _assignment.SetPaused(partition, true);

    /// <summary>Resumes fetching a paused partition.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void Resume(TopicPartition partition) => _assignment.SetPaused(partition, false);

    /// <summary>Returns the offset of the next record to read; null until it is known.</summary>
    public long? Position(TopicPartition partition) =>
        _assignment[partition].Position is >= 0 and var position ? position : null;

    /// <summary>Returns the high watermark from the last fetch response; null before the first.</summary>
    public long? HighWatermark(TopicPartition partition) =>
        _assignment[partition].HighWatermark is >= 0 and var offset ? offset : null;

    /// <summary>Returns the number of offsets from the position to the high watermark; null until both are
    /// known.</summary>
    public long? Lag(TopicPartition partition) => HighWatermark(partition) - Position(partition) is { } lag
        ? Math.Max(lag, 0)
        : null;

    /// <summary>Returns up to <see cref="ConsumerOptions.MaxPollRecords"/> records, or none after the timeout. Records
    /// from earlier polls count as processed. Dispose the result.</summary>
    /// <remarks>Disposing the consumer does not commit the records of its last poll, but <c>CloseAsync</c> does.
    /// </remarks>
    /// <exception cref="KafkaException">A partition is missing, unauthorized or corrupt; it has no valid position and
    /// the policy is <see cref="OffsetReset.None"/>; or the group membership failed.</exception>
    public ValueTask<FetchedRecords> PollAsync(TimeSpan timeout, CancellationToken cancellation = default) =>
        TakeAsync(_options.MaxPollRecords, timeout, cancellation);

    /// <summary>Schedules the next call of <c>StepAsync</c>. A loop over single records does the work of a poll between
    /// two records only when the inbox has been woken: by this timer, a response or a rebalance. So a fast loop need
    /// not read the clock for each record.</summary>
    internal void ScheduleStep()
    {
        long intervalMs = Math.Min((long)_options.MaxPollInterval.TotalMilliseconds / 100, MaxStepIntervalMs);
        _inbox.WakeAt(Math.Min(_runtime.NowMs + intervalMs, _group?.Commits.DueMs ?? long.MaxValue));
    }

    internal bool TakeDueStep() => _inbox.TakeWakeUp();

    /// <summary>Does all the work of a poll, but takes no records.</summary>
    internal async ValueTask StepAsync(CancellationToken cancellation)
    {
        await TakeAsync(maxRecords: 0, TimeSpan.Zero, cancellation).NoContext();
        ScheduleStep();
    }

    private async ValueTask<FetchedRecords> TakeAsync(int maxRecords, TimeSpan timeout, CancellationToken cancellation)
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        cancellation.ThrowIfCancellationRequested();
        using ExclusiveUse.Scope poll = _polls.Enter();
        long beganMs = _runtime.NowMs;
        long deadlineMs = Inbox.DeadlineMs(beganMs, timeout);
        string? errorType = null;
        FetchedRecords? fetched = null;
        Loop.OnPoll();
        _group?.OnPollStarted();
        try
        {
            while (true)
            {
                _inbox.Drain();
                if (_group is not null)
                {
                    await _group.RunPendingStepsAsync(cancellation).NoContext();
                }

                _assignment.ThrowFailure();
                long nowMs = _runtime.NowMs;
                long nextMs = Math.Min(deadlineMs, _group?.Commits.DueMs ?? long.MaxValue);
                _group?.WatchMissingTopics(nowMs, ref nextMs);
                _lookups.Start(nowMs, ref nextMs);
                fetched = _fetches.Take(maxRecords);
                _fetches.Start(nowMs, ref nextMs);
                _assignment.RefreshIfNeeded(nowMs, _inbox, ref nextMs); // last: the calls above may need metadata
                if (fetched.Partitions.Count > 0 || nowMs >= deadlineMs)
                {
                    Loop.Hold(fetched);
                    return ReportConsumed(fetched);
                }

                await _inbox.WaitUntilAsync(nextMs, cancellation).NoContext();
            }
        }
        catch (Exception error)
        {
            fetched?.Rewind(); // the caller has not received these
            fetched?.Dispose();
            errorType = error is KafkaException ? KafkaTracing.ErrorTypeOf(error) : null;
            throw;
        }
        finally
        {
            _group?.OnPollEnded();
            _telemetry.RecordDuration(MessagingTelemetry.Poll, _runtime.NowMs - beganMs, errorType);
        }
    }

    /// <summary>Starts the <c>process</c> span of a record, with the span of its send as the parent and as a link.
    /// Returns null if no listener samples it.</summary>
    public Activity? StartProcess(ConsumerRecord record) => record.StartProcess(_telemetry);

    /// <summary>Starts one <c>process</c> span for records of one partition that are processed together. It has a link
    /// to the send of each record. Returns null if no listener samples it.</summary>
    public Activity? StartProcessBatch(IReadOnlyList<ConsumerRecord> records) =>
        KafkaTracing.Source.HasListeners() && records is [var first, ..]
            ? KafkaTracing.StartBatchSpan(_telemetry, first.TopicPartition, [.. records.Select(it => it.Trace)])
            : null;

    /// <summary>Reserves the consumer for one stream of records.</summary>
    internal ReadLoop BeginLoop(bool hasHandler, CancellationToken cancellation)
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        cancellation.ThrowIfCancellationRequested();
        return _group is { IsSubscribed: true } || Assigned.Count > 0
            ? Loop.Begin(hasHandler, cancellation)
            : throw new InvalidOperationException("the consumer has nothing to read: call Subscribe or Assign first");
    }

    /// <summary>Commits the positions of all assigned partitions.</summary>
    /// <exception cref="KafkaException">The commit timed out or was rejected, for example after a
    /// rebalance.</exception>
    public Task CommitAsync(CancellationToken cancellation = default) =>
        CommitAsync(Group.Commits.Positions(), cancellation);

    /// <summary>Commits the given offsets. Each is the offset of the next record to read.</summary>
    /// <exception cref="KafkaException">The commit timed out or was rejected, for example after a
    /// rebalance.</exception>
    public Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation = default) =>
        Group.Commits.CommitAsync(offsets, DeadlineMs(), cancellation);

    /// <summary>Returns the group's committed offsets. Partitions without one are omitted.</summary>
    /// <exception cref="KafkaException">The request timed out or was rejected.</exception>
    public Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default) =>
        Group.Commits.CommittedAsync(partitions, DeadlineMs(), cancellation);

    /// <summary>Returns the positions of the assigned partitions, for committing them in a transaction.</summary>
    public IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> Positions() => Group.Commits.Positions();

    /// <summary>Returns the positions of some partitions. Those that are not assigned, or whose position is not known
    /// yet, are omitted.</summary>
    internal IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> PositionsOf(
        IEnumerable<TopicPartition> partitions) =>
        GroupCommits.PositionsOf(partitions.Distinct().Select(_assignment.Find).OfType<AssignedPartitionState>());

    /// <summary>Returns the log start offset of each partition.</summary>
    public ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndTimestamp>> BeginningOffsetsAsync(
        IEnumerable<TopicPartition> partitions, CancellationToken cancellation = default) =>
        OffsetsAsync(partitions, OffsetLookups.EarliestTimestamp, cancellation);

    /// <summary>Returns the offset after the last readable record of each partition: the high watermark, or the
    /// last stable offset with <c>read_committed</c>.</summary>
    public ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndTimestamp>> EndOffsetsAsync(
        IEnumerable<TopicPartition> partitions, CancellationToken cancellation = default) =>
        OffsetsAsync(partitions, OffsetLookups.LatestTimestamp, cancellation);

    /// <summary>Returns the offset of the first record at or after the given time in each partition.</summary>
    public ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndTimestamp>> OffsetsForTimeAsync(
        IEnumerable<TopicPartition> partitions, DateTimeOffset time, CancellationToken cancellation = default) =>
        OffsetsAsync(partitions, time.ToUnixTimeMilliseconds(), cancellation);

    /// <summary>Returns the current metadata of a topic.</summary>
    /// <exception cref="KafkaException">The topic does not exist.</exception>
    public ValueTask<TopicView> TopicAsync(string topic, CancellationToken cancellation = default) =>
        _cluster.CurrentTopicAsync(topic, DeadlineMs(), cancellation);

    /// <summary>Like <see cref="CloseAsync()"/>, but does not commit the record, batch or poll that the application has
    /// received last, because an exception may have interrupted its work.</summary>
    public ValueTask DisposeAsync()
    {
        Loop.OnLeaving(isDisposal: true);
        return CloseAsync();
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Commits if auto commit is enabled, revokes the partitions and closes all connections. It waits for the
    /// cluster for at most 30 s. A static member stays in its group until its session expires.</summary>
    public ValueTask CloseAsync() => CloseAsync(leavesGroup: _options.GroupInstanceId is null);

    /// <summary>Like <see cref="CloseAsync()"/>, and chooses whether the member leaves its group.</summary>
    /// <param name="leavesGroup">True to leave the group. With false, the group waits until the session expires
    /// (KIP-1092), and a static KIP-848 member announces a temporary leave.</param>
    public ValueTask CloseAsync(bool leavesGroup) => CloseAsync(leavesGroup, CloseTimeout);

    /// <summary>Like <see cref="CloseAsync(bool)"/>, with another limit for the wait.</summary>
    public async ValueTask CloseAsync(bool leavesGroup, TimeSpan timeout)
    {
        if (_closed)
        {
            return;
        }

        _closed = true;
        _inbox.Close();
        try
        {
            if (_group is not null)
            {
                _group.Commits.Link.CloseWithin(timeout);
                bool notifiesCoordinator = leavesGroup
                    || (_options.GroupProtocol == GroupProtocol.Consumer && _options.GroupInstanceId is not null);
                await _group.LeaveAsync(isPermanent: leavesGroup, notifiesCoordinator, CancellationToken.None)
                    .NoContext();
            }
        }
        finally
        {
            _group?.Close();
            await _cluster.DisposeAsync().NoContext();
            if (_group is not null)
            {
                await _group.WhenEnded().NoContext();
            }

            _inbox.Drain();
            _fetches.Clear();
            await _inbox.DisposeAsync().NoContext();
            _runtime.Continuations.Detach();
        }
    }

    private void Subscribe(GroupSubscription subscription, Regex? pattern, IRebalanceListener? listener)
    {
        if (!Group.IsSubscribed && _assignment.Partitions.Count > 0)
        {
            throw new InvalidOperationException("partitions are assigned manually; call Assign([]) before Subscribe");
        }

        Group.Subscribe(subscription, pattern, listener);
    }

    private FetchedRecords ReportConsumed(FetchedRecords fetched)
    {
        foreach (PartitionRecords part in fetched.Partitions)
        {
            ConsumerMetrics.Consumed(_options.TelemetryId, part.Partition.Topic, part.Count);
            _telemetry.Consumed(part.Partition.Topic, part.Count);
            ConsumerMetrics.RecordLag(
                _options.TelemetryId, part.Partition.Topic, Math.Max(part.HighWatermark - part.NextOffset, 0));
        }

        if (fetched.Partitions.Count > 0)
        {
            foreach (IConsumerInterceptor interceptor in _options.Interceptors)
            {
                ConsumerInterceptors.Call(_logger, interceptor, one => one.OnConsume(fetched));
            }
        }

        return fetched;
    }

    private async ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndTimestamp>> OffsetsAsync(
        IEnumerable<TopicPartition> partitions, long timestamp, CancellationToken cancellation)
    {
        TopicPartition[] requested = [.. partitions.Distinct()];
        long deadlineMs = DeadlineMs();
        foreach (string topic in requested.Select(partition => partition.Topic).Distinct())
        {
            await _cluster.TopicAsync(topic, deadlineMs, cancellation).NoContext();
        }

        return await PartitionOffsets.RequestAsync(_cluster, requested, timestamp, deadlineMs, cancellation)
            .NoContext();
    }

    private long DeadlineMs() => _runtime.NowMs + (long)_options.ApiTimeout.TotalMilliseconds;
}
