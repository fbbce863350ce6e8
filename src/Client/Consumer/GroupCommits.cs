using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Consumer;

/// <summary>The explicit and automatic offset commits of a consumer.</summary>
internal sealed class GroupCommits
{
    private readonly ConsumerGroupClient _group;
    private readonly ClusterClient _cluster;
    private readonly ConsumerOptions _options;
    private readonly Assignment _assignment;
    private readonly MessagingTelemetry _telemetry;
    private readonly Inbox _inbox;
    private readonly GroupOffsetClient _offsets;
    private readonly ILogger _logger;
    private readonly Dictionary<TopicPartition, OffsetAndMetadata> _committed = [];
    private long _dueMs;
    private bool _isCommitting;

    public GroupCommits(
        ConsumerGroupClient group, ClusterClient cluster, ConsumerOptions options, Assignment assignment, Inbox inbox)
    {
        _telemetry = new MessagingTelemetry(options.TelemetryId, options.ParseBootstrap()[0], options.GroupId);
        _group = group;
        _cluster = cluster;
        _options = options;
        _assignment = assignment;
        _inbox = inbox;
        _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
        _offsets = new GroupOffsetClient(cluster, options.GroupId!);
        Starts = new FirstStarts(cluster, _offsets);
        _dueMs = cluster.Runtime.NowMs + (long)options.AutoCommitInterval.TotalMilliseconds;
    }

    public CoordinatorLink Link => _offsets.Link;

    public FirstStarts Starts { get; }

    /// <summary>The time of the next automatic commit; long.MaxValue if there is none.</summary>
    public long DueMs => _options.EnableAutoCommit && !_isCommitting ? _dueMs : long.MaxValue;

    /// <summary>Returns the known positions of the assigned partitions.</summary>
    public Dictionary<TopicPartition, OffsetAndMetadata> Positions() => PositionsOf(_assignment.States);

    public static Dictionary<TopicPartition, OffsetAndMetadata> PositionsOf(
        IEnumerable<AssignedPartitionState> states) => states
        .Where(state => state.Position >= 0)
        .ToDictionary(
            state => state.Partition,
            state => new OffsetAndMetadata(state.Position, LeaderEpoch: state.PositionEpoch));

    /// <exception cref="KafkaException">The commit was rejected, or its result is unknown.</exception>
    public async Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, long deadlineMs, CancellationToken cancellation)
    {
        if (offsets.Count > 0)
        {
            await SendAsync(offsets, deadlineMs, cancellation).NoContext();
            Remember(offsets);
            foreach ((TopicPartition partition, OffsetAndMetadata committed) in offsets)
            {
                // The application has declared these records processed, so no automatic commit may go back to them.
                if (_assignment.Find(partition) is { } state && state.InHandFrom < committed.Offset)
                {
                    state.InHandFrom = committed.Offset < state.Position ? committed.Offset : null;
                }
            }
        }
    }

    /// <summary>Stores the <see cref="FirstStarts"/> before a transaction commits some partitions. Any thread.
    /// </summary>
    /// <remarks>They are no part of the transaction. There they would stay pending until it ends, and would then
    /// replace the progress of another member that had not seen them.</remarks>
    public ValueTask StoreStartsAsync(IEnumerable<TopicPartition> partitions, CancellationToken cancellation) =>
        StoreStartsAsync(
            partitions, _cluster.Runtime.NowMs + (long)_options.ApiTimeout.TotalMilliseconds, cancellation);

    /// <summary>Drops the cached commits of revoked partitions, because their next owner can overwrite them.</summary>
    public void Forget(IReadOnlyCollection<TopicPartition> exceptThese)
    {
        foreach (TopicPartition gone in _committed.Keys.Except(exceptThese).ToList())
        {
            _committed.Remove(gone);
        }
    }

    private async Task SendAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, long deadlineMs, CancellationToken cancellation)
    {
        long beganMs = _cluster.Runtime.NowMs;
        string group = _options.GroupId!;
        try
        {
            await StoreStartsAsync(offsets.Keys, deadlineMs, cancellation).NoContext();
            await SendUntilSettledAsync(offsets, deadlineMs, cancellation).NoContext();
            Measure(error: null);
        }
        catch (KafkaException error)
        {
            Measure(ErrorCodes.KafkaName(error.Code));
            ConsumerLogMessages.CommitFailed(_logger, group, offsets.Count, error.Code, error.Message);
            throw;
        }

        void Measure(string? error)
        {
            long tookMs = _cluster.Runtime.NowMs - beganMs;
            ConsumerMetrics.Committed(_options.TelemetryId, group, tookMs, error);
            _telemetry.RecordDuration(MessagingTelemetry.Commit, tookMs, error);
        }
    }

    private async ValueTask StoreStartsAsync(
        IEnumerable<TopicPartition> partitions, long deadlineMs, CancellationToken cancellation)
    {
        if (Starts.AreAllStored)
        {
            return;
        }

        if (await Starts.MissingAsync(partitions, deadlineMs, cancellation).NoContext() is { Count: > 0 } missing)
        {
            await SendUntilSettledAsync(missing, deadlineMs, cancellation).NoContext();
        }

        Starts.OnStored(partitions);
    }

    private async Task SendUntilSettledAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, long deadlineMs, CancellationToken cancellation)
    {
        TopicIdentities ids = _group.TopicIds;
        for (int attempt = 1; ; attempt++)
        {
            ConsumerGroupMetadata by = _group.Metadata;
            if (_group.IsSubscribed && by.GenerationId < 0)
            {
                throw new KafkaException(
                    ErrorCode.UnknownMemberId,
                    "commit failed: this consumer is not an active group member; poll to rejoin");
            }

            try
            {
                await _offsets.CommitAsync(offsets, ids, by, deadlineMs, cancellation).NoContext();
                return;
            }
            catch (KafkaException error) when (error.Code == ErrorCode.StaleMemberEpoch)
            {
                // The next heartbeat returns the current member epoch (KIP-848).
                await _cluster.BackOffAsync(attempt, deadlineMs, error.Message, cancellation).NoContext();
            }
            catch (KafkaException error) when (_group.IsLeaving && by.GenerationId >= 0
                && error.Code is ErrorCode.RebalanceInProgress or ErrorCode.IllegalGeneration)
            {
                // A cooperative member joins in the background, and keeps its partitions until the application gives
                // them up. No later commit follows this one, so it is repeated in the new generation. A member that
                // has really lost its generation ends at the check above: it cannot join before it has told the
                // application of the loss.
                if (error.Code == ErrorCode.IllegalGeneration)
                {
                    _group.OnCommitRejected(error.Code, by);
                }

                await _cluster.BackOffAsync(attempt, deadlineMs, error.Message, cancellation).NoContext();
            }
            catch (KafkaException error)
            {
                _group.OnCommitRejected(error.Code, by);
                throw;
            }
        }
    }

    /// <summary>Caches committed offsets and tells the interceptors. Only the consumer's caller may run it, because the
    /// cache has no lock.</summary>
    private void Remember(IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        foreach ((TopicPartition partition, OffsetAndMetadata offset) in offsets)
        {
            if (_assignment.Find(partition) is not null)
            {
                _committed[partition] = offset;
            }
        }

        foreach (IConsumerInterceptor interceptor in _options.Interceptors)
        {
            ConsumerInterceptors.Call(_logger, interceptor, one => one.OnCommit(offsets));
        }
    }

    public Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, long deadlineMs, CancellationToken cancellation) =>
        _offsets.FetchAsync(
            partitions,
            _group.IsSubscribed && _options.GroupProtocol == GroupProtocol.Consumer
                ? _group.Metadata
                : new ConsumerGroupMetadata(_options.GroupId!),
            deadlineMs, cancellation);

    /// <summary>Like <see cref="CommittedAsync"/>, and adds the offsets of partitions that other members may own.
    /// </summary>
    /// <remarks>The others come first. If one of them has an offset, the <see cref="FirstStarts"/> are stored, and the
    /// second request finds them.</remarks>
    public async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedWithOthersAsync(
        IReadOnlyCollection<TopicPartition> partitions, IReadOnlyCollection<TopicPartition> others, long deadlineMs)
    {
        var ofOthers = await _offsets.FetchStoredAsync(others, deadlineMs, CancellationToken.None).NoContext();
        var own = await CommittedAsync(partitions, deadlineMs, CancellationToken.None).NoContext();
        return own.Concat(ofOthers).ToDictionary();
    }

    /// <summary>Starts a background commit if one is due. A later poll handles its result.</summary>
    public void CommitWhenDue()
    {
        long nowMs = _cluster.Runtime.NowMs;
        if (nowMs < DueMs)
        {
            return;
        }

        _dueMs = nowMs + (long)_options.AutoCommitInterval.TotalMilliseconds;
        Dictionary<TopicPartition, OffsetAndMetadata> offsets = NotCommitted();
        if (offsets.Count > 0 && !(_group.IsSubscribed && _group.Metadata.GenerationId < 0))
        {
            _isCommitting = true;
            _inbox.Expect(TrySendAsync(offsets, CancellationToken.None), (isSent, _) =>
            {
                _isCommitting = false;
                if (isSent)
                {
                    Remember(offsets);
                }
            });
        }
    }

    /// <summary>Tries to commit before a revocation. A failure only causes records to be read twice.</summary>
    public async Task CommitBeforeReleaseAsync(CancellationToken cancellation)
    {
        Dictionary<TopicPartition, OffsetAndMetadata> offsets = _options.EnableAutoCommit ? NotCommitted() : [];
        if (offsets.Count > 0 && await TrySendAsync(offsets, cancellation).NoContext())
        {
            Remember(offsets);
        }
    }

    private Dictionary<TopicPartition, OffsetAndMetadata> NotCommitted() => Positions()
        .Select(entry => _group.Reading.HoldsBack && _assignment[entry.Key].InHandFrom is { } unfinished
            ? KeyValuePair.Create(entry.Key, entry.Value with { Offset = unfinished })
            : entry)
        .Where(entry => !_committed.TryGetValue(entry.Key, out OffsetAndMetadata last) || last != entry.Value)
        .ToDictionary();

    private async Task<bool> TrySendAsync(
        Dictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation)
    {
        TimeSpan max = _options.ApiTimeout < _options.MaxPollInterval ? _options.ApiTimeout : _options.MaxPollInterval;
        try
        {
            await SendAsync(offsets, _cluster.Runtime.NowMs + (long)max.TotalMilliseconds, cancellation).NoContext();
        }
        catch (KafkaException)
        {
            return false; // already logged and reported to the membership
        }
        catch (ObjectDisposedException)
        {
            return false;
        }

        return true;
    }
}
