using System.Diagnostics;
using KRaftSharp.Client.Consumer.Assignors;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>The state machine of a classic group member. It is cooperative if all its assignors are (KIP-429), and
/// static if it has an instance id (KIP-345).</summary>
internal sealed class ClassicMemberStateMachine : IMembership
{
    private readonly MembershipOptions _options;
    private readonly IReadOnlyList<IPartitionAssignor> _assignors;
    private readonly bool _isCooperative;
    private readonly OwnedPartitions _owned = new();
    private readonly PollDeadline _polls;
    private readonly GroupLeadership _leadership;
    private GroupSubscription _subscription = GroupSubscription.Nothing;
    private GroupSubscription _joinedWith = GroupSubscription.Nothing;
    private ClassicPhase _phase = ClassicPhase.Outside;
    private GroupAction? _pending;
    private Queue<GroupAction.Send> _leaveRequests = [];
    private string _memberId = "";
    private string? _protocol;
    private string? _rejoinReason;
    private int _generation = -1;
    private long _heartbeatAtMs;
    private long _retryAtMs;
    private int _failures;

    public ClassicMemberStateMachine(MembershipOptions options)
    {
        _options = options;
        _assignors = options.Assignors;
        _isCooperative = _assignors.All(assignor => assignor.IsCooperative);
        _polls = new PollDeadline(options.MaxPollMs);
        _leadership = new GroupLeadership(options, _isCooperative);
    }

    public KafkaException? Failure { get; private set; }

    public ConsumerGroupMetadata Metadata =>
        new(_options.GroupId, _generation, _generation < 0 ? "" : _memberId, _options.InstanceId);

    private bool IsMember => _generation >= 0 && _memberId.Length > 0;

    public KafkaException? TakeFailure()
    {
        KafkaException? failure = Failure;
        Failure = failure is { IsTransient: true } ? null : failure;
        return failure;
    }

    public void Subscribe(GroupSubscription subscription) => _subscription = subscription;

    public bool OnPollStarted(long nowMs)
    {
        _polls.Begin();
        if (_phase != ClassicPhase.Outside || _subscription.IsEmpty || Failure is not null)
        {
            return false;
        }

        Rejoin("the application polls");
        return true;
    }

    public void OnPollEnded(long nowMs) => _polls.End(nowMs);

    public void OnView(ClusterView view)
    {
        if (_phase is ClassicPhase.Syncing or ClassicPhase.Stable && _leadership.HaveTopicsChanged(view))
        {
            _rejoinReason ??= "topics of the group have changed";
        }
    }

    public GroupAction? Next(long nowMs, out long nextMs)
    {
        nextMs = long.MaxValue;
        if (_pending is not null)
        {
            return null;
        }

        if (_leaveRequests.TryDequeue(out GroupAction.Send? leaveRequest))
        {
            return _pending = leaveRequest;
        }

        if (Failure is not null || _phase == ClassicPhase.Outside)
        {
            return null;
        }

        if (nowMs >= _polls.ExpiresAtMs)
        {
            Expire();
            return Next(nowMs, out nextMs);
        }

        nextMs = Math.Min(_polls.ExpiresAtMs, _leadership.SecondRoundAtMs);
        if (_phase == ClassicPhase.Stable && nowMs >= _leadership.SecondRoundAtMs)
        {
            _rejoinReason ??= "a member did not say that it has given up its partitions";
        }

        if (_phase == ClassicPhase.Stable && (_rejoinReason is not null || !_joinedWith.IsSameAs(_subscription)))
        {
            Rejoin(_rejoinReason ?? "the subscription has changed");
        }

        if (_phase == ClassicPhase.Preparing && MayJoin())
        {
            _phase = ClassicPhase.Joining;
        }

        if (nowMs < _retryAtMs)
        {
            nextMs = Math.Min(nextMs, _retryAtMs);
            return null;
        }

        return _pending = _phase switch
        {
            ClassicPhase.Joining => Join(),
            ClassicPhase.Assigning => new GroupAction.Assign(AssignorOf(_protocol)!, _leadership.Members),
            ClassicPhase.Syncing => ClassicRequests.Sync(
                _options, _memberId, _generation, _protocol, _leadership.Assignments),
            _ => Heartbeat(nowMs, ref nextMs),
        };
    }

    public void OnResponse(GroupAction.Send sent, IApiMessage? response, ErrorCode error, string? reason, long nowMs)
    {
        if (!ReferenceEquals(sent, _pending))
        {
            LeaveAfterStaleJoin(response);
            return;
        }

        _pending = null;
        if (sent.Request is LeaveGroupRequest)
        {
            return; // after a failure the session expires anyway
        }

        error = response switch
        {
            JoinGroupResponse join => OnJoin(join),
            SyncGroupResponse sync => OnSync(sync, nowMs),
            HeartbeatResponse heartbeat => heartbeat.ErrorCode,
            _ => error,
        };
        if (error == ErrorCode.None)
        {
            _failures = 0;
            _retryAtMs = 0;
            _heartbeatAtMs = nowMs + _options.HeartbeatMs;
            return;
        }

        OnError(error, reason, nowMs);
    }

    public void OnAssigned(
        GroupAction.Assign requested, IReadOnlyDictionary<string, List<TopicPartition>>? assignment, ClusterView view,
        string? reason)
    {
        if (!ReferenceEquals(requested, _pending))
        {
            return;
        }

        _pending = null;
        if (assignment is null)
        {
            Fail(new KafkaException(ErrorCode.UnknownServerError, reason) { IsFatal = true });
            return;
        }

        _leadership.Assigned(assignment, view);
        _phase = ClassicPhase.Syncing;
    }

    public void OnResolved(ClusterView view, bool isComplete, long nowMs) =>
        throw new UnreachableException("classic groups do not use topic ids");

    public RebalanceStep? TakeStep() => _owned.Take(NextStep());

    public void StepDone(RebalanceStep step)
    {
        _owned.Done(step);
        if (step.Kind == RebalanceStepKind.Revoke && _phase == ClassicPhase.Stable)
        {
            _rejoinReason ??= "what was given up is to go to its next owner"; // the second round
        }
    }

    public void OnCommitRejected(ErrorCode error, ConsumerGroupMetadata by)
    {
        if (by.GenerationId != _generation || _phase != ClassicPhase.Stable)
        {
            return;
        }

        switch (error)
        {
            case ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration:
                Reset(keepsId: error == ErrorCode.IllegalGeneration, "a commit was refused");
                break;
            case ErrorCode.FencedInstanceId:
                Fail(new KafkaException(error));
                break;
            case ErrorCode.RebalanceInProgress:
                _rejoinReason ??= "the group rebalances";
                break;
        }
    }

    public GroupAction.Send? Leave(bool isPermanent)
    {
        bool notifiesCoordinator = _memberId.Length > 0 && (isPermanent || _options.InstanceId is null);
        GroupAction.Send? leaveRequest = notifiesCoordinator
            ? ClassicRequests.Leave(_options, _memberId, "the consumer leaves")
            : null;
        _phase = ClassicPhase.Outside;
        _pending = null;
        _owned.Forget();
        (_generation, _memberId, _rejoinReason) = (-1, "", null);
        return leaveRequest;
    }

    private RebalanceStep? NextStep() => _phase switch
    {
        _ when _owned.NextLoss() is { } loss => loss,
        ClassicPhase.Preparing => _owned.NextRevocation(_isCooperative
            ? _owned.All.Where(partition => !_subscription.Topics.Contains(partition.Topic))
            : _owned.All),
        ClassicPhase.Stable => _owned.NextTowardsTarget(),
        _ => null,
    };

    /// <summary>Gives up the membership because the application exceeded the poll interval.</summary>
    private void Expire()
    {
        if (_options.InstanceId is null && _memberId.Length > 0)
        {
            _leaveRequests.Enqueue(ClassicRequests.Leave(_options, _memberId, "max.poll.interval.ms is over"));
            _memberId = "";
        }

        _generation = -1;
        _phase = ClassicPhase.Outside;
        _owned.LoseAll();
    }

    private bool MayJoin() => !_owned.IsBusy && NextStep() is null;

    private void Rejoin(string reason)
    {
        _phase = ClassicPhase.Preparing;
        _rejoinReason = reason;
        _owned.DropTarget();
    }

    private void Reset(bool keepsId, string reason)
    {
        _generation = -1;
        _memberId = keepsId ? _memberId : "";
        _owned.LoseAll();
        Rejoin(reason);
    }

    private void Fail(KafkaException failure)
    {
        Failure = failure;
        _generation = -1;
        _phase = ClassicPhase.Outside;
        _owned.LoseAll();
    }

    private GroupAction.Send Join()
    {
        _joinedWith = _subscription;
        string reason = _rejoinReason ?? "";
        _rejoinReason = null;
        _leadership.End();
        return ClassicRequests.Join(
            _options, _memberId,
            _assignors.Select(assignor => (assignor, GroupCodec.EncodeSubscription(
                _joinedWith.Topics, assignor.UserData(_owned.LastAssigned, _owned.LastGeneration), _owned.All,
                _generation, _options.Rack))),
            reason);
    }

    private GroupAction? Heartbeat(long nowMs, ref long nextMs)
    {
        if (!IsMember)
        {
            return null; // waits for the application
        }

        if (nowMs < _heartbeatAtMs)
        {
            nextMs = Math.Min(nextMs, _heartbeatAtMs);
            return null;
        }

        return ClassicRequests.Heartbeat(_options, _memberId, _generation);
    }

    private IPartitionAssignor? AssignorOf(string? protocol) =>
        _assignors.FirstOrDefault(assignor => assignor.Name == protocol);

    private ErrorCode OnJoin(JoinGroupResponse response)
    {
        if (response.ErrorCode == ErrorCode.MemberIdRequired && _memberId.Length == 0)
        {
            _memberId = response.MemberId; // join again with this id (KIP-394)
            return ErrorCode.None;
        }

        if (response.ErrorCode != ErrorCode.None)
        {
            return response.ErrorCode;
        }

        if (AssignorOf(response.ProtocolName) is null || response.MemberId.Length == 0 || response.GenerationId < 0)
        {
            return ErrorCode.InconsistentGroupProtocol;
        }

        (_memberId, _generation, _protocol) = (response.MemberId, response.GenerationId, response.ProtocolName);
        _phase = _leadership.Joined(response) ? ClassicPhase.Assigning : ClassicPhase.Syncing;
        return ErrorCode.None;
    }

    private ErrorCode OnSync(SyncGroupResponse response, long nowMs)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return response.ErrorCode;
        }

        if (GroupCodec.DecodeAssignment(response.Assignment) is not { } partitions)
        {
            Fail(new KafkaException(ErrorCode.CorruptMessage, "the assignment cannot be read"));
            return ErrorCode.None;
        }

        _leadership.Synced(nowMs);
        _owned.SetTarget(partitions, _generation);
        _phase = ClassicPhase.Stable;
        return ErrorCode.None;
    }

    private void OnError(ErrorCode error, string? reason, long nowMs)
    {
        switch (error)
        {
            case ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration:
                if (_phase is ClassicPhase.Joining or ClassicPhase.Syncing)
                {
                    _retryAtMs = nowMs + _options.BackoffMs(++_failures);
                }

                Reset(keepsId: error == ErrorCode.IllegalGeneration, "the group does not know this member any more");
                break;
            case ErrorCode.RebalanceInProgress when _phase == ClassicPhase.Preparing:
                _heartbeatAtMs = nowMs + _options.HeartbeatMs;
                break;
            case ErrorCode.RebalanceInProgress when _phase is ClassicPhase.Stable or ClassicPhase.Syncing:
                _heartbeatAtMs = nowMs + _options.HeartbeatMs; // stay alive during the revocation
                Rejoin("the group rebalances");
                break;
            case ErrorCode.RebalanceInProgress:
                _retryAtMs = nowMs + _options.BackoffMs(++_failures);
                break;
            default:
                _retryAtMs = nowMs + _options.BackoffMs(++_failures);
                if (!ErrorCodes.IsRetriable(error))
                {
                    Fail(JoinErrors.Explain(error, reason));
                }
                else if (_phase == ClassicPhase.Syncing)
                {
                    Rejoin("the assignment did not come"); // a new coordinator cannot repeat the sync
                }

                break;
        }
    }

    private void LeaveAfterStaleJoin(IApiMessage? response)
    {
        if (response is JoinGroupResponse { ErrorCode: ErrorCode.None, MemberId.Length: > 0 } join
            && join.MemberId != _memberId && _options.InstanceId is null)
        {
            _leaveRequests.Enqueue(ClassicRequests.Leave(_options, join.MemberId, "the consumer has left meanwhile"));
        }
    }
}
