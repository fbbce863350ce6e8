using System.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>The base of members whose coordinator sends the assignment in heartbeats (KIP-848, KIP-932). It handles
/// timing, retries and expiry. Derived classes build and read the messages.</summary>
internal abstract class CoordinatedMemberStateMachine : IMembership
{
    protected const int NotJoined = 0;
    protected const int LeavingEpoch = -1;

    private readonly Func<int, long> _backoffMs;
    private readonly long _defaultIntervalMs;
    private readonly PollDeadline _polls;
    private readonly Queue<GroupAction.Send> _leaveRequests = [];
    private GroupAction? _pending;
    private bool _isInside;
    private long _heartbeatAtMs;
    private long _retryAtMs;
    private int _failures;

    /// <param name="maxPollMs">The time without a poll after which the member leaves.</param>
    /// <param name="defaultIntervalMs">The heartbeat interval if the coordinator sends none.</param>
    /// <param name="backoffMs">Returns the backoff for a number of failures.</param>
    /// <param name="random">The source of the member id.</param>
    protected CoordinatedMemberStateMachine(
        long maxPollMs, long defaultIntervalMs, Func<int, long> backoffMs, Prng random)
    {
        _polls = new PollDeadline(maxPollMs);
        _defaultIntervalMs = defaultIntervalMs;
        _backoffMs = backoffMs;
        Topics = new AssignmentNameResolver(backoffMs);
        MemberId = new Uuid((long)random.NextBits(), (long)random.NextBits()).ToString();
    }

    /// <summary>The client-generated id, constant for the lifetime of this object.</summary>
    public string MemberId { get; }

    public KafkaException? Failure { get; private set; }

    public abstract ConsumerGroupMetadata Metadata { get; }

    protected OwnedPartitions Owned { get; } = new();

    protected AssignmentNameResolver Topics { get; }

    protected GroupSubscription Subscription { get; private set; } = GroupSubscription.Nothing;

    protected int Epoch { get; private set; } = NotJoined;

    /// <summary>True when a change must be sent before the next regular heartbeat.</summary>
    protected abstract bool HasUnsentChanges { get; }

    /// <summary>True when a fenced member is ready to rejoin.</summary>
    protected virtual bool MayJoin => true;

    public KafkaException? TakeFailure()
    {
        KafkaException? failure = Failure;
        Failure = failure is { IsTransient: true } ? null : failure;
        return failure;
    }

    public void Subscribe(GroupSubscription subscription) => Subscription = subscription;

    public bool OnPollStarted(long nowMs)
    {
        _polls.Begin();
        if (_isInside || Subscription.IsEmpty || Failure is not null)
        {
            return false;
        }

        return _isInside = true;
    }

    public void OnPollEnded(long nowMs) => _polls.End(nowMs);

    public void OnView(ClusterView view)
    {
        // The coordinator watches the topics.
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

        if (Failure is not null || !_isInside)
        {
            return null;
        }

        if (nowMs >= _polls.ExpiresAtMs)
        {
            _leaveRequests.Enqueue(CreateLeaveRequest(isPermanent: false));
            Lose();
            _isInside = false; // until the application polls again
            return Next(nowMs, out nextMs);
        }

        nextMs = _polls.ExpiresAtMs;
        if (Topics.Next(nowMs, ref nextMs) is { } resolve)
        {
            return _pending = resolve;
        }

        if (Epoch == NotJoined && !MayJoin)
        {
            return null;
        }

        long atMs = Math.Max(Epoch == NotJoined || HasUnsentChanges ? 0 : _heartbeatAtMs, _retryAtMs);
        if (nowMs < atMs)
        {
            nextMs = Math.Min(nextMs, atMs);
            return null;
        }

        return _pending = Heartbeat();
    }

    public void OnResponse(GroupAction.Send sent, IApiMessage? response, ErrorCode error, string? reason, long nowMs)
    {
        MemberHeartbeatResult? heartbeat = response is null ? null : Read(response);
        if (!ReferenceEquals(sent, _pending))
        {
            if (!_isInside && !IsLeaveRequest(sent) && heartbeat is { Error: ErrorCode.None })
            {
                _leaveRequests.Enqueue(CreateLeaveRequest(isPermanent: false)); // undo a join that completed too late
            }

            return;
        }

        _pending = null;
        if (IsLeaveRequest(sent))
        {
            return;
        }

        if (heartbeat is not { Error: ErrorCode.None } well)
        {
            OnError(heartbeat?.Error ?? error, heartbeat is null ? reason : heartbeat.Value.Message, nowMs);
            return;
        }

        (_failures, _retryAtMs) = (0, 0);
        Epoch = well.MemberEpoch;
        _heartbeatAtMs = nowMs + (well.IntervalMs > 0 ? well.IntervalMs : _defaultIntervalMs);
        if (well.Assignment is { } assignment)
        {
            Topics.SetTarget(assignment.SelectMany(topic => topic.Partitions.Select(index => (topic.TopicId, index))));
        }

        SetTargetIfResolved();
    }

    public void OnAssigned(
        GroupAction.Assign requested, IReadOnlyDictionary<string, List<TopicPartition>>? assignment, ClusterView view,
        string? reason) => throw new UnreachableException("only classic groups assign on the client");

    public void OnResolved(ClusterView view, bool isComplete, long nowMs)
    {
        _pending = null;
        Topics.OnResolved(view, isComplete, nowMs);
        SetTargetIfResolved();
    }

    public RebalanceStep? TakeStep() => Owned.Take(
        Owned.NextLoss() ?? (Epoch > NotJoined ? Owned.NextTowardsTarget() : null));

    public void StepDone(RebalanceStep step) => Owned.Done(step);

    public abstract void OnCommitRejected(ErrorCode error, ConsumerGroupMetadata by);

    public GroupAction.Send? Leave(bool isPermanent)
    {
        GroupAction.Send? leaveRequest = Epoch > NotJoined || _pending is GroupAction.Send
            ? CreateLeaveRequest(isPermanent) : null;
        _pending = null;
        _isInside = false;
        Owned.Forget();
        Begin();
        return leaveRequest;
    }

    /// <summary>Builds the next heartbeat.</summary>
    protected abstract GroupAction.Send Heartbeat();

    /// <summary>Builds the heartbeat that leaves the group.</summary>
    protected abstract GroupAction.Send CreateLeaveRequest(bool isPermanent);

    protected abstract bool IsLeaveRequest(GroupAction.Send sent);

    /// <summary>Reads a heartbeat response; returns null for any other message.</summary>
    protected abstract MemberHeartbeatResult? Read(IApiMessage response);

    /// <summary>Makes the next heartbeat carry the full state, because earlier ones may be lost.</summary>
    protected abstract void ResetSentState();

    /// <summary>Marks all partitions as lost and prepares to rejoin.</summary>
    protected void Lose()
    {
        Owned.LoseAll();
        Begin();
    }

    private void Begin()
    {
        Epoch = NotJoined;
        Topics.Forget();
        ResetSentState();
    }

    private void SetTargetIfResolved()
    {
        if (Topics.TakeResolved() is { } partitions)
        {
            Owned.SetTarget(partitions, Epoch);
        }
    }

    private void OnError(ErrorCode error, string? reason, long nowMs)
    {
        ResetSentState();
        if (error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId)
        {
            _retryAtMs = Epoch == NotJoined ? nowMs + _backoffMs(++_failures) : 0;
            Lose();
        }
        else if (ErrorCodes.IsRetriable(error))
        {
            _retryAtMs = nowMs + _backoffMs(++_failures);
        }
        else
        {
            Failure = JoinErrors.Explain(error, reason);
            _retryAtMs = nowMs + _backoffMs(++_failures);
            _isInside = false; // until the application polls again
            Lose();
        }
    }

    /// <summary>The response fields that all heartbeat APIs share.</summary>
    /// <param name="Assignment">Null if unchanged.</param>
    protected readonly record struct MemberHeartbeatResult(
        ErrorCode Error, string? Message, int MemberEpoch, int IntervalMs,
        IEnumerable<(Uuid TopicId, List<int> Partitions)>? Assignment);
}
