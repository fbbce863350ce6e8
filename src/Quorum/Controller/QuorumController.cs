using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.Brokers;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Controller;

/// <summary>The controller, active only on the quorum leader. It runs on one strand. For each decision it appends
/// records, replays them immediately, and responds after they commit.</summary>
/// <remarks>
/// <para>It keeps two images of the metadata, which share their unchanged parts. The latest image has all appended
/// records, and decisions read it, so a request need not wait for the commit of the one before. The committed image has
/// only the records that a majority has stored. On loss of leadership the controller returns to that image with one
/// assignment.</para>
/// <para>Begin with <see cref="Process"/>. The README.md in this directory follows a request through all steps.</para>
/// </remarks>
public sealed class QuorumController : IQuorumListener
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;
    private readonly ControllerOptions _options;
    private readonly IQuorum _quorum;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Strand _strand;
    private readonly ControllerState _state;
    private readonly BrokerSessions _sessions;
    private readonly ControllerDecisions _decisions;
    private readonly FileSettingsControl _files;
    private readonly ControllerSchedule _schedule;
    private readonly EarlyFencing _early;
    private readonly RegistrationTracker _registrations;
    private readonly KRaftVersionUpgrade _upgrade;
    private readonly PendingResponses _pending = new();
    private readonly CommittedState _committed;
    private readonly RecoveryNews _news;
    private readonly ITimer _timer;
    private volatile bool _isActive;
    private int _epoch = -1;
    private long _activatedMs;

    // The offset after the last record that this controller has appended in its epoch, or -1.
    private long _appendedEnd = -1;

    // The time for which the timer is set.
    private long _wakeAtMs = long.MaxValue;

    public QuorumController(
        ControllerOptions options, IQuorum quorum, ITransport transport, Strand strand, TimeProvider time, Prng prng,
        ILogger logger, ConditionBoard? conditions = null)
    {
        _options = options;
        _quorum = quorum;
        _time = time;
        _logger = logger;
        _strand = strand;
        conditions ??= ConditionLog.NewBoard(time, logger);
        _committed = new CommittedState(options.BootstrapRecords);
        _news = new(() => _committed.Image, time, logger, conditions, (topic, what) => OnLoss(topic, what));
        _state = new ControllerState(options, prng)
        {
            KRaftVersion = () => quorum.KRaftVersion,
            IsVoter = id => quorum.Voters.Contains(id),
            PresenceOf = PresenceOf,
            WallClockMs = time.WallClockMs,
            ExpiryClockMs = time.ExpiryClockMs,
            MonotonicMs = time.MonotonicMs,
            Recovered = _news.Recovered,
            Emptied = OnEmptied,
        };
        _sessions = new BrokerSessions(options.BrokerSessionTimeoutMs);
        _registrations = new RegistrationTracker(_state, _sessions, logger, conditions);
        _upgrade = new KRaftVersionUpgrade(quorum, _strand);
        _decisions = new ControllerDecisions(_state, _sessions);
        _files = new FileSettingsControl(_state);
        _schedule = new ControllerSchedule(options);
        _early = new EarlyFencing(_state, _sessions, transport, time, _strand, () => _isActive, Fence);
        _timer = time.CreateTimer(_ => _strand.PostAndRun(OnTimer), null, Never, Never);
    }

    /// <summary>Gets a topic and a statement for the node's events, when an election can cost records.</summary>
    public Action<string, string> OnLoss { get; init; } = static (_, _) => { };

    /// <summary>True while this node is the active controller. Any thread.</summary>
    public bool IsActive => _isActive;

    /// <summary>An offset after the records of every response that this controller has given. Any thread.</summary>
    public long CommittedEndOffset => _committed.EndOffset;

    /// <summary>Registers with the quorum. Earlier requests fail with NOT_CONTROLLER.</summary>
    public void Start() => _quorum.Register(this);

    /// <summary>Stops the timers and fails pending requests. The quorum transfers leadership separately.</summary>
    public void Shutdown() => _strand.Post(() =>
    {
        Deactivate();
        _timer.Dispose();
        _early.Probes.Stop();
    });

    /// <summary>Handles a request. Completes when its records are committed.</summary>
    public ValueTask<IApiMessage> HandleAsync(ControllerRequestContext context, IApiMessage request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request is BrokerHeartbeatRequest heartbeat)
        {
            _sessions.OnArrival(heartbeat.BrokerId, heartbeat.BrokerEpoch, _time.MonotonicMs());
        }

        // A broker whose metadata log has another history than this quorum's must not register, even with the same
        // cluster id. See docs/internals/histories.md.
        if (Introduction.In(request)?.ConflictsWith(_quorum.History) == true)
        {
            return new(ErrorResponses.Create(request, ErrorCode.InconsistentClusterId));
        }

        TaskCompletionSource<IApiMessage> done = new();
        _strand.Post(() => Process(context, request, done, isUpgraded: false));
        return new ValueTask<IApiMessage>(done.Task);
    }

    /// <summary>Fences the broker whose heartbeats used the closed connection, if its process has ended.</summary>
    public void ConnectionClosed(long connectionId) => _strand.Post(() => _early.OnConnectionClosed(connectionId));

    /// <summary>Fences a silent broker before its session expires, if others can take over. Any thread.</summary>
    public void OnSilent(SilentNode node) => _strand.Post(() => _early.OnSilent(node));

    /// <summary>Sets the nodes that are known to run, because their heartbeats (pulses) still arrive. Any
    /// thread.</summary>
    public void OnRunning(IReadOnlyCollection<int> nodes) => _strand.Post(() => _early.OnRunning(nodes));

    public void HandleCommit(IReadOnlyList<CommittedBatch> batches) => _strand.Post(() => Commit(batches));

    public void HandleLoadSnapshot(ISnapshotReader reader) => _strand.Post(() => Load(reader));

    public void HandleLeaderChange(LeaderAndEpoch leader) => _strand.Post(() =>
    {
        bool leads = leader.IsLeader(_quorum.NodeId);
        if (_isActive && !(leads && leader.Epoch == _epoch))
        {
            Deactivate();
        }

        if (leads && !_isActive)
        {
            Activate(leader.Epoch);
        }
    });

    /// <param name="isUpgraded">True if the requested kraft.version upgrade is already applied or validated.</param>
    private void Process(
        ControllerRequestContext context, IApiMessage request, TaskCompletionSource<IApiMessage> done, bool isUpgraded)
    {
        // An edit of a broker's file is stored first, so that it applies before the heartbeat unfences that broker.
        if (request is BrokerHeartbeatRequest heartbeat)
        {
            NoteFile(_files.Receive(heartbeat));
        }

        if (!_isActive)
        {
            done.TrySetResult(ErrorResponses.Create(request, ErrorCode.NotController));
            return;
        }

        long nowMs = _time.MonotonicMs();
        if (nowMs >= context.DeadlineMs || ControllerRequestContext.TimeoutMs(request) <= 0)
        {
            done.TrySetResult(ErrorResponses.Create(request, ErrorCode.RequestTimedOut));
            return;
        }

        // The quorum's published end offset can lag behind this strand's appends.
        long nextOffset = Math.Max(_quorum.LogEndOffset, _state.Image.Provenance.EndOffset);
        ControllerDecision decision = _decisions.Decide(context, request, nextOffset, nowMs);
        if (ReferenceEquals(decision, ControllerDecision.Premature))
        {
            _pending.Postpone(() => Process(context, request, done, isUpgraded));
            return;
        }

        if (!isUpgraded && decision is { KRaftVersion: { } level } && request is UpdateFeaturesRequest update)
        {
            // Decide again after the upgrade, because the state may have changed.
            _upgrade.Start(_epoch, update, level, done, () => Process(context, request, done, isUpgraded: true));
            return;
        }

        long? offset = null;
        ErrorCode error = ErrorCode.None;
        if (decision.Records.Count > 0)
        {
            offset = Append(decision.Records, decision.IsAtomic, request.Key.ToString(), out error);
        }

        if (error != ErrorCode.None && offset is null)
        {
            done.TrySetResult(ErrorResponses.Create(request, error));
        }
        else
        {
            _registrations.OnDecision(context, request, decision.Response!, nowMs);
            _pending.Add(offset, request, decision.Response!, done);
        }

        _pending.Resume();
        Arm();
    }

    private void NoteFile(ControllerDecision? note)
    {
        if (_isActive && note is not null)
        {
            Append(note.Records, note.IsAtomic, "settings of a file", out _);
        }
    }

    private Presence PresenceOf(int controllerId)
    {
        // A node that was a controller and is now only a broker fetches the log too, but that does not make it a
        // controller. Its features are checked in its registration as a broker.
        bool isBroker = _state.Image.Cluster.Brokers.ContainsKey(controllerId);
        long sinceMs = _time.MonotonicMs() - _options.BrokerSessionTimeoutMs;
        if (_quorum.Voters.Contains(controllerId) || (!isBroker && _quorum.LastObservedMs(controllerId) > sinceMs))
        {
            return Presence.Present;
        }

        return _activatedMs > sinceMs ? Presence.Unknown : Presence.Retired;
    }

    /// <summary>Appends and replays records. Returns the last offset, or null on failure.</summary>
    private long? Append(IReadOnlyList<VersionedRecord> records, bool isAtomic, string what, out ErrorCode error)
    {
        error = ErrorCode.NotController;
        long? last;
        try
        {
            last = _quorum.TryAppend(_epoch, records, isAtomic);
        }
        catch (RecordBatchTooLargeException tooLarge)
        {
            ControllerLogMessages.TooLarge(_logger, _options.NodeId, records.Count, what, tooLarge.Message);
            error = ErrorCode.PolicyViolation;
            return null;
        }

        if (last is not { } lastOffset)
        {
            // Leadership is already lost. The notification has not reached this strand yet.
            Deactivate();
            return null;
        }

        MetadataTransaction transaction = new();
        MetadataDelta delta = new(_state.Image);
        bool allowsUnclean = false;
        foreach (VersionedRecord record in records)
        {
            transaction.Replay(record.Record, delta);
            allowsUnclean |= record.Record is ConfigRecord { Name: "unclean.leader.election.enable" };
        }

        _appendedEnd = lastOffset + 1;
        _state.Image = delta.Apply(new LogPoint(_epoch, _appendedEnd), _time.WallClockMs());
        _schedule.Appended(_time.MonotonicMs());
        if (allowsUnclean)
        {
            _strand.Post(ElectUnclean);
        }

        return lastOffset;
    }

    private void Commit(IReadOnlyList<CommittedBatch> batches)
    {
        _committed.Commit(batches);
        _early.Probes.OnImage(_committed.Image.Cluster);
        if (!_isActive)
        {
            _state.Image = _committed.Image;
            return;
        }

        if (_committed.EndOffset == _appendedEnd)
        {
            _committed.Share(_state.Image);
        }

        _pending.Commit(_committed.EndOffset);
    }

    private void Load(ISnapshotReader reader)
    {
        using (reader)
        {
            Invariant.Require(!_isActive || reader.SnapshotId.EndOffset == 0, "a leader never loads a snapshot");
            _committed.Load(reader);
            _early.Probes.OnImage(_committed.Image.Cluster);
            if (!_isActive)
            {
                _state.Image = _committed.Image;
            }
        }
    }

    private void Activate(int epoch)
    {
        long nowMs = _time.MonotonicMs();
        _epoch = epoch;
        _activatedMs = nowMs;
        _appendedEnd = -1;
        _state.Image = _committed.Image;
        _isActive = true;
        _sessions.Activate(_committed.Image.Cluster, nowMs);
        _schedule.Activate(nowMs);
        if (_committed.IsTransactionOpen && !AbortTransaction())
        {
            return;
        }

        if (!_state.Image.Features.HasMetadataVersion)
        {
            IReadOnlyList<VersionedRecord> records = _decisions.BootstrapRecords(_committed.BootstrapRecords);
            ControllerLogMessages.Bootstraps(_logger, _options.NodeId, records.Count);
            Append(records, isAtomic: true, "bootstrap", out _);
        }
        else if (_quorum.MayHaveLostCommits)
        {
            Append([LossMark.Record(_time.GetUtcNow())], isAtomic: true, "loss of a majority", out _);
        }

        NoteFile(_files.Activate());
        _news.Resume(_committed.Image);
        _early.Probes.Check();
        Arm();
    }

    // A decision calls this before its records are appended, so the note follows them in a later turn.
    private void OnEmptied(TopicImage topic, int partition, int leader)
    {
        _news.Emptied(topic, partition, leader);
        _strand.Post(() =>
        {
            if (_isActive && _news.NoteOf(topic.Id, _state.Image) is [_, ..] note)
            {
                Append(note, isAtomic: true, "emptied partition", out _);
            }
        });
    }

    // Aborts the open transaction of a previous controller. Its records are never replayed.
    private bool AbortTransaction()
    {
        ControllerLogMessages.AbortsTransaction(_logger, _options.NodeId);
        AbortTransactionRecord record = new() { Reason = "The controller that began it is not active any more." };
        if (_quorum.TryAppend(_epoch, [new VersionedRecord(record, 0)]) is { } offset)
        {
            _appendedEnd = offset + 1;
            return true;
        }

        Deactivate();
        return false;
    }

    private void Deactivate()
    {
        if (!_isActive)
        {
            return;
        }

        _isActive = false;
        _state.Image = _committed.Image;
        _wakeAtMs = long.MaxValue;
        _timer.Change(Never, Never);
        ControllerLogMessages.Deactivated(_logger, _options.NodeId, _epoch);
        _pending.FailAll(new ApiError(ErrorCode.NotController));
    }

    private void OnTimer()
    {
        _wakeAtMs = long.MaxValue;
        if (!_isActive)
        {
            return;
        }

        long nowMs = _time.MonotonicMs();
        foreach (int brokerId in _sessions.Expired(_state.Image.Cluster, nowMs))
        {
            Fence(brokerId, "no heartbeat within broker.session.timeout.ms", []);
        }

        if (_schedule.TakeRebalance(nowMs))
        {
            IReadOnlyList<VersionedRecord> back = _decisions.Rebalance();
            Elect(back, "preferred leader rebalance");
            _schedule.Rebalanced(nowMs, isWhole: back.Count < PartitionControl.MaxElectionsPerRebalance);
        }

        if (_schedule.TakeUncleanElection(nowMs))
        {
            ElectUnclean();
        }

        if (_isActive && _schedule.TakeTokenRemoval(nowMs) && _decisions.RemoveExpiredTokens() is [_, ..] removals)
        {
            Append(removals, isAtomic: false, "token expiry", out _);
        }

        if (_isActive && _schedule.IsNoOpDue(nowMs))
        {
            Append([new VersionedRecord(new NoOpRecord(), 0)], isAtomic: true, "idle", out _);
        }

        Arm();
    }

    private void Arm()
    {
        long next = Math.Min(_schedule.NextMs, _sessions.NextExpiryMs(_state.Image.Cluster));
        if (!_isActive || next >= _wakeAtMs)
        {
            return;
        }

        // The timer is never postponed. An early wake-up just rearms it, which is cheaper.
        _wakeAtMs = next;
        _timer.Change(TimeSpan.FromMilliseconds(Math.Max(0, next - _time.MonotonicMs())), Never);
    }

    private void Fence(int brokerId, string reason, IReadOnlyCollection<int> unheard)
    {
        if (_isActive && _state.Image.Cluster.Broker(brokerId) is { IsFenced: false } broker)
        {
            IReadOnlyList<VersionedRecord> records = _decisions.Fence(broker);
            Successors.Prefer(_state, records, unheard);
            ControllerLogMessages.Fenced(_logger, _options.NodeId, brokerId, broker.Epoch, reason, records.Count);
            Append(records, isAtomic: false, "fencing", out _);
        }
    }

    private void ElectUnclean() => Elect(_decisions.ElectUnclean(), "unclean election for offline partitions");

    private void Elect(IReadOnlyList<VersionedRecord> records, string reason)
    {
        if (_isActive && records.Count > 0)
        {
            ControllerLogMessages.Elects(_logger, _options.NodeId, records.Count, reason);
            Append(records, isAtomic: false, "election", out _);
        }
    }
}
