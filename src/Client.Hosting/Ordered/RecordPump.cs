using System.Diagnostics;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>The poll loop of a resilient service: hands out records, pauses full partitions and commits.</summary>
/// <remarks>It continues to poll while handlers are slow or paused, so the member stays in its group.</remarks>
internal sealed class RecordPump(
    KafkaConsumer source, RetryTopics topics, LaneRunner runner, TimeSpan retryPause, TimeProvider time,
    ServiceState state) : IRebalanceListener
{
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(200);

    // Suspects of a crash wait for a commit, so a failed one is repeated soon even if the interval is long.
    private static readonly TimeSpan AfterFailedCommit = TimeSpan.FromSeconds(5);

    // A retry is fetched this long before it is due.
    private static readonly TimeSpan FetchLead = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TopicPartition, PendingRecords> _partitions = [];

    // The partitions that hold records or are paused. A step looks only at these, so a quiet one costs it nothing.
    private readonly Dictionary<TopicPartition, PendingRecords> _active = [];

    // The partitions that were assigned or fetched from since their last commit, or that had unfinished records then.
    // A batch worker commits after each step, and looks only at these between the commits of the interval.
    private readonly HashSet<TopicPartition> _moved = [];

    // The partitions for which this owner has not committed yet. Its first commit comes before its first call, so that
    // a crash is noticed (see CrashCounts), and so that a new group's start is stored.
    private readonly HashSet<TopicPartition> _unclaimed = [];
    private readonly Stopwatch _sinceCommit = Stopwatch.StartNew();
    private readonly Dispatcher _dispatcher = new(runner, topics.Options.MaxConcurrency, TimeProvider.System);
    private readonly HandoverReader _handovers = new(source, state.Logger);
    private long _heldBytes;
    private bool _hasCommitFailed;

    // The default of the broker's offset.metadata.max.bytes. It shrinks when a broker refuses a commit for its size.
    private int _maxMetadataLength = 4096;

    private PendingLimit Limit => new(topics.Options.MaxPendingBytes, _partitions.Count);

    private bool IsCommitRequested => runner.Commits.Requested.IsCancellationRequested && !_hasCommitFailed;

    private bool CommitsAtEachStep => !_hasCommitFailed && (runner.Batching is not null
        || _active.Values.Any(static it => it.Handover.Crashes.IsRecovering(it.Committed?.Offset ?? 0)));

    public async Task StepAsync(CancellationToken stopping)
    {
        runner.ThrowIfFailed();

        // A request for a commit ends the waits of this step. If one is there already, the step still polls without
        // waiting, because a steady flow of requests would otherwise keep the member from polling at all.
        CancellationToken request = runner.Commits.Requested;
        using CancellationTokenSource? interruption =
            request.IsCancellationRequested ? null : CancellationTokenSource.CreateLinkedTokenSource(stopping, request);
        TimeSpan wait = interruption is null && IsCommitRequested ? TimeSpan.Zero : StepTime;
        await PauseFullPartitionsAsync(wait, interruption?.Token ?? stopping);
        try
        {
            using FetchedRecords fetched = await source.PollAsync(wait, interruption?.Token ?? stopping);
            _heldBytes = CountBytes();
            _moved.UnionWith(fetched.Partitions.Select(static part => part.Partition));
            fetched.CopyWhile(TryStart);
        }
        catch (KafkaException error) when (state.Outlasts(error))
        {
            await state.BackOffAfterPollAsync(error, retryPause, stopping);
        }
        catch (OperationCanceledException)
        {
            runner.ThrowIfFailed(); // a failure also cancels OnAssignedAsync
            if (stopping.IsCancellationRequested || !request.IsCancellationRequested)
            {
                throw;
            }
        }

        if (_unclaimed.Count > 0 && source.PositionsOf(_unclaimed) is { Count: > 0 } firstPositions)
        {
            _unclaimed.ExceptWith(firstPositions.Keys);
            await CommitAsync(firstPositions, drained: [], isWhole: false, stopping);
        }

        foreach (PendingRecords pending in _active.Values)
        {
            pending.Dispatch();
        }

        await CommitWhenDueAsync(stopping);
    }

    public async ValueTask OnAssignedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions)
    {
        foreach (TopicPartition partition in partitions)
        {
            _partitions[partition] = new PendingRecords(_dispatcher, topics.Stages[partition.Topic], topics.Options)
            {
                AssignedAtMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
            _unclaimed.Add(partition);
            _active.Remove(partition);
            _moved.Add(partition);
            source.Resume(partition);
        }

        await _handovers.ReadAsync(partitions.ToDictionary(it => it, it => _partitions[it].Handover), runner.Halted);
    }

    public ValueTask OnRevokedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions) =>
        ReleaseAsync(partitions, isLost: false);

    public ValueTask OnLostAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions) =>
        ReleaseAsync(partitions, isLost: true);

    private async ValueTask ReleaseAsync(IReadOnlyList<TopicPartition> partitions, bool isLost)
    {
        await Task.WhenAll(partitions.Where(_partitions.ContainsKey).Select(it => _partitions[it].DrainAsync(isLost)));
        if (!isLost)
        {
            await CommitAllAsync(drained: [.. partitions], CancellationToken.None);
        }

        foreach (TopicPartition partition in partitions)
        {
            _partitions.Remove(partition, out PendingRecords? pending);
            _active.Remove(partition);
            _moved.Remove(partition);
            _unclaimed.Remove(partition);
            pending?.Dispose();
        }
    }

    private long CountBytes() => _active.Values.Sum(pending => pending.Bytes);

    /// <returns>False if the worker does not take the record now, so that it is fetched again later.</returns>
    private bool TryStart(ConsumerRecord record)
    {
        if (!_active.TryGetValue(record.TopicPartition, out PendingRecords? pending))
        {
            _active[record.TopicPartition] = pending = _partitions[record.TopicPartition];
        }

        if (pending.Handover.Skips(record))
        {
            return true;
        }

        // A retry that is not due yet stays in the broker, and its partition is paused. But a record with a timestamp
        // in the future is taken at once, because its delay would begin again with each fetch.
        if (pending.Stage.RemainingDelay(record, time) is { Ticks: > 0 } delay && delay > 2 * FetchLead
            && record.TimestampMs <= time.GetUtcNow().ToUnixTimeMilliseconds())
        {
            pending.Postponed = (time.GetTimestamp(), delay - FetchLead);
            return false;
        }

        if (!Limit.Accepts(_heldBytes, pending.Bytes))
        {
            return false;
        }

        if (pending.Handover.Crashes.FollowsCrash && !runner.CountsEachCall)
        {
            pending.Handover.Crashes.OnTaken(record.Offset, source.HighWatermark(record.TopicPartition) ?? 0);
        }

        pending.Handover.MarkTaken(record);
        _heldBytes += pending.Add(record);
        return true;
    }

    private async Task PauseFullPartitionsAsync(TimeSpan wait, CancellationToken cancellation)
    {
        // A paused partition gets no records for a whole poll. So the handlers first get a moment to catch up, and the
        // partition is paused only if it is still full.
        long wanted = Math.Max(Limit.PauseAt(CountBytes()), 1);
        IEnumerable<PendingRecords> full = _active.Values.Where(it => !it.IsPaused && it.IsFull(wanted));
        await Task.WhenAll(full.Select(it => it.WhenNotFull(wanted)))
            .WaitAsync(wait, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        long maxBytes = Limit.PauseAt(CountBytes());
        foreach ((TopicPartition partition, PendingRecords pending) in maxBytes == 0 ? _partitions : _active)
        {
            bool wasPaused = pending.IsPaused;
            pending.IsPaused = pending.IsFull(maxBytes)
                || (pending.Postponed is var (since, length) && time.GetElapsedTime(since) < length);
            if (pending.IsPaused)
            {
                _active.TryAdd(partition, pending);
                source.Pause(partition);
                pending.EndBatchWait();
            }
            else if (wasPaused)
            {
                source.Resume(partition);
            }
            else if (pending.Bytes == 0)
            {
                _active.Remove(partition);
            }
        }
    }

    private Dictionary<TopicPartition, OffsetAndMetadata> OffsetsToCommit(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> positions, HashSet<TopicPartition> drained)
    {
        Dictionary<TopicPartition, OffsetAndMetadata> offsets = [];
        foreach ((TopicPartition partition, OffsetAndMetadata position) in positions)
        {
            PendingRecords pending = _partitions[partition];
            OffsetAndMetadata? unfinished = pending.FirstUnfinished;
            if (unfinished is null)
            {
                _moved.Remove(partition);
            }

            OffsetAndMetadata next = unfinished ?? position;
            next = next with { Metadata = MetadataFor(pending, next.Offset, drained.Contains(partition)) };
            if (next != pending.Committed)
            {
                offsets[partition] = next;
            }
        }

        return offsets;
    }

    private string MetadataFor(PendingRecords pending, long commit, bool isDrained)
    {
        // The list of finished records takes time to make, so it is left out while the next commit will pass them.
        CrashCounts counts = pending.Handover.Crashes;
        string crashes = counts.Format(commit, isDrained, _maxMetadataLength, runner.CountsEachCall);
        bool listsFinished = isDrained || runner.CountsEachCall || pending.HasDelayedKey || counts.IsRecovering(commit);
        FinishedOffsets? finished = listsFinished ? pending.FinishedAbove(commit) : null;
        return crashes + pending.Handover.MetadataFor(commit, finished, _maxMetadataLength - crashes.Length);
    }

    private async Task CommitWhenDueAsync(CancellationToken stopping)
    {
        if (_sinceCommit.Elapsed >= topics.Options.Consumer.AutoCommitInterval
            || (_hasCommitFailed && _sinceCommit.Elapsed >= AfterFailedCommit))
        {
            await CommitAllAsync(drained: [], stopping);
        }
        else if (CommitsAtEachStep || IsCommitRequested)
        {
            IEnumerable<TopicPartition> requested = runner.Commits.Begin();
            var positions = source.PositionsOf(CommitsAtEachStep ? requested.Concat(_moved) : requested);
            await CommitAsync(positions, drained: [], isWhole: true, stopping);
        }
    }

    private async Task CommitAllAsync(HashSet<TopicPartition> drained, CancellationToken cancellation)
    {
        runner.Commits.Begin();
        await CommitAsync(source.Positions(), drained, isWhole: true, cancellation);
        _sinceCommit.Restart();
    }

    /// <param name="isWhole">True if the positions include those of all requests and of all failed commits.</param>
    private async Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> positions, HashSet<TopicPartition> drained, bool isWhole,
        CancellationToken cancellation)
    {
        Dictionary<TopicPartition, OffsetAndMetadata> offsets = OffsetsToCommit(positions, drained);

        // A commit that fails can still be stored, so the broker's state is unknown until one succeeds.
        foreach (TopicPartition partition in offsets.Keys.Where(_partitions.ContainsKey))
        {
            _partitions[partition].Committed = null;
        }

        try
        {
            await source.CommitAsync(offsets, cancellation);
            foreach (TopicPartition partition in offsets.Keys.Where(_partitions.ContainsKey))
            {
                _partitions[partition].Committed = offsets[partition];
            }

            if (isWhole)
            {
                _hasCommitFailed = false;
                runner.Commits.OnCommitted();
                state.EndWait(this);
            }
        }
        catch (KafkaException error) when (
            error.Code is ErrorCode.OffsetMetadataTooLarge or ErrorCode.InvalidCommitOffsetSize
            && offsets.Values.Max(offset => offset.Metadata.Length) is > 0 and int longest)
        {
            _maxMetadataLength = longest / 2;
            await CommitAsync(positions, drained, isWhole, cancellation);
        }
        catch (KafkaException error) when (
            error.Code is ErrorCode.RebalanceInProgress or ErrorCode.IllegalGeneration && drained.Count == 0)
        {
            // A worker keeps its partitions during a rebalance, so its commits meet many of them. The next commit
            // stores everything.
            _hasCommitFailed = true;
        }
        catch (KafkaException error)
        {
            _hasCommitFailed = true;
            state.BeginWait(this, $"cannot commit: {error.Message}");
            ServiceLogMessages.CommitFailed(state.Logger, error.Message);
        }
    }
}
