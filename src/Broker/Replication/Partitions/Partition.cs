using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The local replica of a partition: its log, its replication state and its parked requests.</summary>
/// <remarks>
/// <para><see cref="ReplicationState"/> decides, and this class acts on the decisions. Three events drive it. New
/// metadata makes it leader or follower (<see cref="OnAssigned"/>). A producer's records are written, and wake the
/// followers' fetches (<see cref="OnWriteQueued"/>). A follower's next fetch shows how far it has copied, which can
/// move the high watermark, and so releases producers and consumers (<see cref="OnFetched"/>).</para>
/// <para>All changes run on its strand. Other threads may read <see cref="View"/> and the log's offsets. A reader of
/// records compares the view before and after the read, because a view change precedes every truncation. See
/// src/Broker/Replication/README.md.</para>
/// </remarks>
public sealed partial class Partition
{
    private readonly Strand _strand;
    private readonly PartitionServices _services;
    private readonly ReplicationState _state;
    private readonly WaitingAppends _waiting;
    private readonly LowWatermarkQueue _deletions = new();
    private readonly AppendBurst _burst = new();
    private volatile ReplicaView _view = ReplicaView.None;

    internal Partition(PartitionLog log, PartitionServices services)
    {
        Log = log;
        Traffic = services.TrafficOf(log.TopicPartition.Topic);
        _services = services;
        Fitness = new ReplicaFitness(this);
        _strand = new Strand
        {
            OnFatalError = services.OnStorageError,
            Offload = services.Offload,
            Spread = services.Spread,
        };
        log.DeferRetention(Post);
        log.WatchRemovals(OnRecordsRemoved);
        _state = new ReplicationState(
            services.Options.BrokerId, services.Options.ReplicaLagTimeMaxMs, services.Eligibility);
        _waiting = new WaitingAppends(_state);
    }

    public TopicPartition TopicPartition => Log.TopicPartition;

    public Uuid TopicId => Log.TopicId;

    public PartitionLog Log { get; }

    /// <summary>The traffic counters of the topic on this node.</summary>
    public TopicTraffic Traffic { get; }

    /// <summary>The current role, epochs and ISR. Thread-safe.</summary>
    public ReplicaView View => Newest(_view);

    /// <summary>The high watermark; on a follower, the last one received from the leader. Thread-safe.</summary>
    public long HighWatermark => Log.HighWatermark;

    /// <summary>The recent events of this replica. Thread-safe.</summary>
    public ReplicaTimeline Timeline { get; } = new();

    /// <summary>The observers that chose this partition, such as the coordinator whose state it keeps.</summary>
    internal IPartitionObserver[] Observers { get; init; } = [];

    internal ReplicaSpace Space => field ??= _services.NewSpace(Log);

    internal PartitionServices Services => _services;

    internal ReplicaFitness Fitness { get; }

    internal ReplicaRemovals Removals => field ??= new ReplicaRemovals(this);

    internal int MinIsr => _state.EffectiveMinIsr;

    /// <summary>Applies new metadata and becomes leader or follower.</summary>
    internal void Assign(PartitionAssignment assignment, AckRules rules) =>
        _strand.Post(() => OnAssigned(assignment, rules));

    internal void Configure(LogOptions options, AckRules rules)
    {
        // If flush.messages is no longer 1, the new options remove the log's FlushMarker file, which flushes its
        // directory.
        Action<Action> post = Log.Options.FlushMessages == 1 && options.FlushMessages != 1 ? PostFlushing : Inspect;
        post(() =>
        {
            Log.UpdateOptions(options);
            _state.Rules = rules;
            Fitness.SteerFetching(_state);
            _flushDeadline?.Stop();
            FlushIfDue();
            MarkIfFlushed();
        });

        // This call stands outside the callback on purpose. A strand allocates its queue only when something is posted
        // while it runs, and a change of a broker's config would make every partition's strand do so.
        CheckReplicas();
    }

    /// <summary>Stops serving the replica and fails its parked requests.</summary>
    /// <param name="kept">Receives the waiting writes instead, if the log will be opened again.</param>
    internal void Leave(Action afterwards, KeptWrites? kept = null) => PostFlushing(() =>
    {
        if (kept is not null)
        {
            (kept.EndOffset, kept.Known, kept.Pending) = (Log.LogEndOffset, _state.Known, _state.Pending);
            _waiting.MoveTo(kept.Appends);
        }

        _state.Leave();
        _flushDeadline?.Stop();
        Fitness.StopFetching();
        Publish();
        FailWaiters();
        Array.ForEach(Observers, observer => observer.OnResigned(this));
        Log.Release();
        afterwards();
    });

    /// <summary>Gives a replica whose log was opened again its first assignment, on top of what the instance before it
    /// knew. A pending proposal is sent again, because the first response goes to that instance.</summary>
    internal void Resume(
        PartitionAssignment known, IsrProposal? pending, PartitionAssignment assignment, AckRules rules) =>
        _strand.Post(() =>
        {
            _state.Inherit(known, pending);
            OnAssigned(_state.IsStale(assignment) ? known : assignment, rules);
            SubmitProposal(_state.Pending);
        });

    /// <summary>Takes over the waiting writes of the instance that served this log before. They fail unless this
    /// replica has begun to lead with the same records.</summary>
    internal void Adopt(KeptWrites kept) => _strand.Post(() =>
    {
        if (_state.Role != PartitionRole.Leader || _state.EpochStartOffset != kept.EndOffset)
        {
            kept.FailAll();
            return;
        }

        using WakeScope wakes = _services.OpenWakes();
        kept.Appends.ForEach(append => _waiting.Add(append, wakes));
        SubmitProposal(_waiting.ProposeForAcksOne());
    });

    /// <summary>Writes everything that is queued, in one write.</summary>
    internal void WriteQueued()
    {
        if (_burst.HasQueued)
        {
            _strand.Post(static (partition, _) => ((Partition)partition!).OnWriteQueued(), this, null);
        }
    }

    /// <summary>
    /// Appends a coordinator's batch if this replica still leads in <paramref name="leaderEpoch"/> and enough replicas
    /// are in sync. <paramref name="appended"/> is called once, on the strand, before the high watermark moves.
    /// </summary>
    internal void Append(LeaderAppend append, int leaderEpoch, Action<LogAppendResult> appended) =>
        _strand.Post(() => OnAppend(append, leaderEpoch, appended));

    /// <summary>Times out an append, which may be queued, written or already complete.</summary>
    internal void Expire(PartitionAppend append) => _strand.Post(
        static (waiting, append) => ((WaitingAppends)waiting!).Expire((PartitionAppend)append!), _waiting, append);

    /// <summary>Moves the log start; see <see cref="RecordDeletion"/>.</summary>
    internal void Delete(RecordDeletion deletion) => _strand.Post(() =>
    {
        if (deletion.TryStart(this, _state))
        {
            _deletions.Add(deletion);
            Followers.Mark();
            deletion.Save(this);
            ShortenPolls();
        }
    });

    /// <summary>Applies the controller's response to an ISR proposal.</summary>
    internal void HandleIsrResponse(IsrProposal proposal, IsrChangeResponse response) =>
        _strand.Post(() => OnIsrResponse(proposal, response));

    /// <summary>Rechecks the ISR and the watermarks, periodically and after broker changes.</summary>
    internal void CheckReplicas() => _strand.Post(
        static (partition, atMs) => ((Partition)partition!).OnCheckReplicas((long)atMs!), this, _services.NowMs);

    private void OnAssigned(PartitionAssignment assignment, AckRules rules)
    {
        if (_state.IsStale(assignment))
        {
            return;
        }

        _state.Rules = rules;
        try
        {
            if (assignment.LeaderId == _services.Options.BrokerId)
            {
                Lead(assignment);
            }
            else
            {
                FollowLeader(assignment);
            }

            MarkIfFlushed();
        }
        catch (StorageException error)
        {
            GoOffline(error);
        }
    }

    private void Lead(PartitionAssignment assignment)
    {
        bool isNewEpoch = _state.Role != PartitionRole.Leader || assignment.LeaderEpoch > _state.LeaderEpoch;
        if (isNewEpoch)
        {
            Fitness.StopFetching();
            Log.AssignEpochStart(assignment.LeaderEpoch);
        }

        long before = Log.HighWatermark;
        FlushIfDue();
        _state.BecomeLeader(assignment, Log.LogEndOffset, before, _services.NowMs);
        Publish();
        if (isNewEpoch)
        {
            ReplicationLogMessages.BecameLeader(
                _services.Logger, TopicPartition, _state.LeaderEpoch, Log.LogEndOffset, before);
            RecordEvent("leads");
            ShortenPolls();
        }

        Acknowledge(hasHighWatermarkMoved: true);
        if (isNewEpoch)
        {
            Array.ForEach(Observers, observer => observer.OnBecameLeader(this, _state.LeaderEpoch));
        }
    }

    private void FollowLeader(PartitionAssignment assignment)
    {
        int formerLeader = _state.Role == PartitionRole.Follower ? _state.LeaderId : -2;
        bool isNewEpoch = _state.BecomeFollower(assignment);
        Publish();
        FailWaiters();
        Array.ForEach(Observers, observer => observer.OnResigned(this));
        bool isNewLeader = assignment.LeaderId >= 0 && (isNewEpoch || formerLeader != assignment.LeaderId);
        if (isNewLeader)
        {
            ReplicationLogMessages.BecameFollower(
                _services.Logger, TopicPartition, assignment.LeaderId, assignment.LeaderEpoch, Log.LogEndOffset);
            RecordEvent("follows");
        }

        Fitness.SteerFetching(_state, restarts: isNewLeader);
    }

    /// <summary>Adds an event to the timeline. Runs on the strand.</summary>
    internal void RecordEvent(string what, long? truncatedFrom = null) => Timeline.Add(new ReplicaEvent(
        _services.Time.WallClockMs(), what, _state.LeaderId < 0 ? null : _state.LeaderId, _state.LeaderEpoch,
        Log.HighWatermark, Log.LogEndOffset, truncatedFrom));

    private void OnWriteQueued()
    {
        long nowMs = _services.NowMs;
        bool mayBeReplaced = _services.Lease.MayBeReplaced(_state, nowMs);
        if (mayBeReplaced)
        {
            // A connection responds in order, so a producer would not see the rejection behind its waiting writes.
            using WakeScope failed = _services.OpenWakes();
            _waiting.FailAll(ErrorCode.NotLeaderOrFollower, failed);
        }

        if (!_burst.Collect(mayBeReplaced, _services.Rejected, nowMs))
        {
            return;
        }

        long endBefore = Log.LogEndOffset;
        using WakeScope wakes = _burst.Write(Log, _state.LeaderEpoch);
        if (Log.LogEndOffset > endBefore)
        {
            OnGrown(wakes);
        }

        OnWritten();
        _burst.Finish(_waiting, _services.Rejected, nowMs);
        SubmitProposal(_waiting.ProposeForAcksOne());
    }

    private void OnAppend(LeaderAppend append, int leaderEpoch, Action<LogAppendResult> appended)
    {
        ErrorCode error = Admit(append, requiredAcks: -1, leaderEpoch);
        if (error != ErrorCode.None)
        {
            appended(new LogAppendResult { Error = error, BaseOffset = -1, LastOffset = -1 });
            return;
        }

        LogAppendResult result = Log.AppendAsLeader(append, leaderEpoch);
        appended(result);
        if (result.IsSuccess)
        {
            using WakeScope wakes = _services.OpenWakes();
            OnGrown(wakes);
        }

        OnWritten();
    }

    /// <summary>Replicates what the leader has appended. Runs on the strand.</summary>
    internal void OnGrown(WakeScope wakes)
    {
        FlushIfDue(wakes);
        Acknowledge(_state.Appended(Log.LogEndOffset, _services.NowMs), wakes);
        Followers.Wake(wakes);
    }

    private void OnFetched(FollowerUpdate update)
    {
        if (_state.Role == PartitionRole.Leader && _state.LeaderEpoch == update.LeaderEpoch
            && _state.Fetched(update.Fetch, out bool moved))
        {
            Acknowledge(moved, update.Wakes);
            SubmitProposal(_state.ProposeExpansion(update.Fetch.ReplicaId));
            CheckLowWatermark();
        }
    }

    private void OnIsrResponse(IsrProposal proposal, IsrChangeResponse response)
    {
        switch (_state.HandleIsrResponse(proposal, response, _services.NowMs, out bool moved))
        {
            case IsrChangeResult.Retry:
                _services.IsrChanges.Submit(this, proposal, isRetry: true);
                return;
            case IsrChangeResult.Applied:
                ReplicationLogMessages.IsrChanged(
                    _services.Logger, TopicPartition, string.Join(',', _state.Isr), _state.PartitionEpoch);
                SubmitProposal(_state.ProposeExpansionOfAny(_services.NowMs));
                break;
            case IsrChangeResult.Withdrawn:
                ReplicationLogMessages.IsrRejected(_services.Logger, TopicPartition, response.Error);
                break;
        }

        Publish();
        Acknowledge(moved);
    }

    // The lag of the followers is measured at the time when this check was posted. If the strand was busy, their later
    // fetches are still queued behind the check, and must not count as missing.
    private void OnCheckReplicas(long postedMs)
    {
        if (_state.Role != PartitionRole.Leader)
        {
            return;
        }

        long now = _services.NowMs;
        SubmitProposal(_state.ProposeShrink(postedMs) ?? _state.ProposeExpansionOfAny(now));
        Acknowledge(_state.AdvanceHighWatermark(now));
        CheckLowWatermark();
    }

    private void SubmitProposal(IsrProposal? proposal)
    {
        if (proposal is not null)
        {
            ReplicationLogMessages.IsrRequested(
                _services.Logger, TopicPartition, string.Join(',', proposal.NewIsr), proposal.PartitionEpoch);
            _services.IsrChanges.Submit(this, proposal, isRetry: false);
        }
    }

    private void Acknowledge(bool hasHighWatermarkMoved)
    {
        using WakeScope wakes = _services.OpenWakes();
        Acknowledge(hasHighWatermarkMoved, wakes);
    }

    /// <summary>Acts on a change of the replication state. Appends with acks=1 can be due although the high watermark
    /// has not moved.</summary>
    private void Acknowledge(bool hasHighWatermarkMoved, WakeScope wakes)
    {
        if (hasHighWatermarkMoved)
        {
            MoveHighWatermark(wakes);
        }

        _waiting.ReleaseAcksOne(wakes);
        SubmitProposal(_waiting.ProposeForAcksOne());
    }

    private void MoveHighWatermark(WakeScope wakes)
    {
        Log.SetHighWatermark(_state.HighWatermark);
        Followers.Mark();
        _waiting.ReleaseAcksAll(wakes);
        Consumers.Wake(wakes);
        if (_services.Options.HasRackAwareReads)
        {
            // With rack-aware reads, consumers also read from followers, and wait there for the new high watermark. So
            // pass it to the followers at once.
            Followers.Wake(wakes);
        }

        foreach (IPartitionObserver observer in Observers)
        {
            observer.HighWatermarkMoved(this, _state.HighWatermark);
        }
    }

    private void CheckLowWatermark()
    {
        if (_deletions.Count > 0)
        {
            _deletions.Release(_state.LowWatermark(Log.DurableStartOffset));
        }
    }

    /// <summary>Fails or wakes all parked requests after this replica has lost the leadership.</summary>
    private void FailWaiters()
    {
        using WakeScope wakes = _services.OpenWakes();
        _waiting.FailAll(ErrorCode.NotLeaderOrFollower, wakes);
        _deletions.FailAll(ErrorCode.NotLeaderOrFollower);
        Consumers.Wake(wakes);
        Followers.Wake(wakes);
    }

    /// <summary>Replaces the <see cref="View"/> that other threads read with the current state.</summary>
    private void Publish()
    {
        (ReplicaView before, _view) = (_view, ReplicaView.Of(_state));
        Followers.Mark();
        _services.ShortenJoinersPolls(before, _view);
    }
}
