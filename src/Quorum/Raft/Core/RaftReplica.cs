using System.Diagnostics;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>
/// One replica of the metadata log as a pure state machine (KIP-595, 853, 996, 1166): time and inputs in, effects out.
/// Owns no clock, socket, file, task or lock.
/// </summary>
/// <remarks>
/// <para>Raft's bugs show only in rare orders of messages, crashes and timeouts. So the rules do no input or output,
/// and a test can run them through any order. <c>ReplicaLoop</c> tells the replica what has happened, and carries out
/// what it asks for.</para>
/// <para>For example, a request for a vote arrives as an input. The step returns the effect that stores the vote, but
/// no response yet. When the vote is on disk, the driver gives that as the next input, and this second step returns the
/// response.</para>
/// <para>A step passes its input to the part that handles it, then lets the current role do the work that is due. The
/// log changes only by effects that the driver carries out between two steps. See src/Quorum/Raft/README.md.</para>
/// </remarks>
internal sealed class RaftReplica
{
    private readonly ReplicaKey _self;
    private readonly RaftOutbox _outbox;
    private readonly RaftLogState _log;
    private readonly PeerTable _peers;
    private readonly RoleState _state;
    private readonly Elections _elections;
    private readonly LeaderRole _leaderRole;
    private readonly FollowerRole _followerRole;
    private readonly ResponseRouter _responses;
    private bool _isShutDown;
    private long _wakeAtMs = long.MaxValue;

    /// <param name="durable">The content of the quorum-state file.</param>
    /// <param name="log">Open, recovered and durable up to its end.</param>
    /// <param name="highWatermark">The end of the latest snapshot, or 0.</param>
    public RaftReplica(RaftOptions options, ElectionState durable, IRaftLogView log, long highWatermark, Prng prng)
    {
        // A node that is only a broker never votes, and its fetches count for no commit. So it cannot have amnesia.
        durable = options.IsBrokerOnly ? durable with { Amnesia = Amnesia.None } : durable;

        // A replica that led before its restart must not lead again without an election. And if the log has a later
        // epoch than quorum-state, the replica takes that epoch, which some node has stored durably.
        ElectionState election = log.LastEpoch > durable.Epoch
            ? new ElectionState(log.LastEpoch, null, null) { Amnesia = durable.Amnesia }
            : durable with { LeaderId = durable.LeaderId == options.NodeId ? null : durable.LeaderId };
        RaftTiming timing = new(options, prng);
        _self = options.OwnKey;
        _outbox = new RaftOutbox(durable);
        _log = new RaftLogState(_self, log, highWatermark, _outbox) { IsOnlyACopy = options.IsBrokerOnly };
        _peers = new PeerTable(options, _log, _outbox);
        _state = new RoleState(options, _log, _outbox, _peers, timing, election);
        _elections = new Elections(options, _log, _outbox, _peers, timing, _state);
        _leaderRole = new LeaderRole(options, _log, _outbox, _peers, _state);
        _followerRole = new FollowerRole(options, _log, _outbox, _peers, _state, _elections);
        _responses = new ResponseRouter(options, _peers, _state, _elections, _followerRole);
        _peers.UpdateSlots(followedLeader: null);
    }

    public RaftRole Role => _state.Role;

    public LeaderAndEpoch Leader => _state.Leader;

    public ElectionState Election => _state.Election;

    public long HighWatermark => _log.HighWatermark;

    public VoterSet Voters => _log.Voters;

    /// <summary>The progress of the other replicas; null unless this one leads.</summary>
    public LeaderProgress? Progress => _state.Leadership?.Progress;

    public PeerEndpoint? LeaderEndpoint => Leader.LeaderId switch
    {
        null => null,
        int leader => leader == _self.Id ? _peers.OwnEndpoint : _peers.EndpointOf(leader),
    };

    /// <summary>Until when the quorum counts as working: a leader has served this replica's fetch, or this replica
    /// leads and a majority fetches.</summary>
    public long ServedUntilMs => IsCommitting ? Progress!.CheckQuorumDeadlineMs() : _state.ServedUntilMs;

    /// <inheritdoc cref="RoleState.MayHaveLostCommits"/>
    public bool MayHaveLostCommits => _state.MayHaveLostCommits;

    public bool IsOnlyVoter => _state.IsOnlyVoter;

    private bool IsCommitting => HighWatermark > Progress?.EpochStartOffset;

    /// <summary>Returns null unless this replica knows of a voter whose vote does not count.</summary>
    public QuorumWait? FindWait(long nowMs)
    {
        bool isForgetful = _state is { HasAmnesia: true, MayBeFounder: false } && Voters.Contains(_self.Id);
        return isForgetful || _peers.Forgetful.Count > 0
            ? new QuorumWait([.. _peers.Forgetful.Concat(isForgetful ? [_self.Id] : []).Order()],
                [.. _peers.Unheard(nowMs)])
            : null;
    }

    /// <summary>Processes one input. The effects are valid until the next call.</summary>
    public IReadOnlyList<RaftEffect> Step(long nowMs, RaftInput input)
    {
        _outbox.BeginStep();
        if (_log.RefreshVoters())
        {
            _state.OnVotersChanged(nowMs);
        }

        switch (input)
        {
            case RaftInput.Started:
                _state.OnStarted(nowMs);
                break;
            case RaftInput.TimePassed:
                _wakeAtMs = long.MinValue; // rearm, since the timer can fire early
                break;
            case RaftInput.VotePersisted(var state):
                _outbox.OnPersisted(state);
                break;
            case RaftInput.Flushed(var endOffset):
                _log.OnFlushed(endOffset);
                break;
            case RaftInput.Requested(var token, var request):
                OnRequest(nowMs, token, request);
                break;
            case RaftInput.ResponseReceived(var id, var response):
                _responses.OnResponse(nowMs, id, response);
                break;
            case RaftInput.Failed(var id, var status):
                _responses.OnFailed(nowMs, id, status);
                break;
            case RaftInput.PeerSilent(var node):
                _elections.OnPeerSilent(nowMs, node);
                break;
            case RaftInput.PeersRunning(var nodes):
                _peers.Running = nodes;
                _elections.CheckRefusingLeader(nowMs);
                break;
            case RaftInput.PeerForeign(var nodeId):
                _state.OnForeign(nowMs, nodeId);
                break;
            case RaftInput.PeerLocated(var node, var endpoint):
                _peers.OnLocated(node, endpoint);
                break;
            case RaftInput.ResignRequested(var epoch):
                if (Role == RaftRole.Leader && _state.Epoch == epoch)
                {
                    _state.BecomeResigned(nowMs, "resignation requested");
                }

                break;
            case RaftInput.ShutdownRequested:
                OnShutdown(nowMs);
                break;
            default:
                OnLogInput(nowMs, input);
                break;
        }

        Poll(nowMs);
        FinishStep(nowMs);
        return _outbox.Effects;
    }

    private void OnRequest(long nowMs, object token, RaftRequest request)
    {
        switch (request)
        {
            case RaftRequest.Vote vote:
                _elections.OnVote(nowMs, token, vote);
                break;
            case RaftRequest.BeginEpoch begin:
                _elections.OnBeginEpoch(nowMs, token, begin);
                break;
            case RaftRequest.EndEpoch end:
                _elections.OnEndEpoch(nowMs, token, end);
                break;
            case RaftRequest.Fetch fetch:
                _leaderRole.OnFetch(nowMs, token, fetch);
                break;
            case RaftRequest.FetchSnapshot fetch:
                _leaderRole.OnFetchSnapshot(nowMs, token, fetch);
                break;
            default:
                _leaderRole.OnVoterChange(nowMs, token, request);
                break;
        }
    }

    private void OnLogInput(long nowMs, RaftInput input)
    {
        switch (input)
        {
            case RaftInput.LogChanged:
                OnLogChanged(nowMs);
                break;
            case RaftInput.AppendRejected:
                _log.IsBusy = false;
                _followerRole.BackOffFetch(nowMs);
                break;
            case RaftInput.SnapshotProgress(var id, var position):
                _followerRole.OnSnapshotProgress(id, position);
                break;
            case RaftInput.SnapshotInstalled(var id):
                _followerRole.OnSnapshotInstalled(id);
                break;
            case RaftInput.SnapshotRejected(var id):
                _followerRole.OnSnapshotRejected(nowMs, id);
                break;
            default:
                throw new UnreachableException();
        }
    }

    private void OnLogChanged(long nowMs)
    {
        _log.IsBusy = false;
        if (_state.Leadership is not null)
        {
            _state.Leadership.Fetches.RetryParked(nowMs);
        }
        else if (_state.Follower is { } follower)
        {
            follower.DamagePauseMs = 0;
            _log.Commit(Math.Min(follower.LeaderHighWatermark, _log.EndOffset));
        }
    }

    private void OnShutdown(long nowMs)
    {
        _state.IsShuttingDown = true;
        if (Role == RaftRole.Leader && !IsOnlyVoter)
        {
            _state.BecomeResigned(nowMs, "shutting down");
        }
        else if (Role != RaftRole.Resigned)
        {
            CompleteShutdown();
        }
    }

    private void CompleteShutdown()
    {
        if (!_isShutDown)
        {
            _isShutDown = true;
            _outbox.Add(RaftEffect.ShutdownComplete.Instance);
        }
    }

    private void Poll(long nowMs)
    {
        // A role change can make more work due immediately. The transitions cannot loop.
        RaftRole polled;
        do
        {
            polled = Role;
            PollRole(nowMs);
        }
        while (polled != Role);

        // A successor can be elected before all voters have received EndQuorumEpoch.
        if (_state.IsShuttingDown && Role != RaftRole.Leader
            && (Role != RaftRole.Resigned || _state.EndEpochPending.Count == 0 || nowMs >= _state.DeadlineMs))
        {
            CompleteShutdown();
        }
    }

    private void PollRole(long nowMs)
    {
        switch (Role)
        {
            case RaftRole.Unattached:
                _followerRole.PollUnattached(nowMs);
                break;
            case RaftRole.Prospective or RaftRole.Candidate:
                _followerRole.AskBootstrapServers(nowMs);
                _elections.Poll(nowMs);
                break;
            case RaftRole.Leader:
                _leaderRole.Poll(nowMs);
                break;
            case RaftRole.Follower:
                _followerRole.Poll(nowMs, _state.Follower!);
                break;
            case RaftRole.Resigned:
                _leaderRole.PollResigned(nowMs);
                break;
        }
    }

    /// <summary>Persists the election state, releases the messages that waited for it, and arms the timer.</summary>
    private void FinishStep(long nowMs)
    {
        if (IsCommitting || _state.Follower is { HasFetched: true })
        {
            _peers.Forgetful.Clear();
        }

        _outbox.FinishStep(Election);
        Invariant.Require(
            Role != RaftRole.Leader || (_outbox.Durable.Epoch == _state.Epoch && _outbox.Durable.Voted == _self),
            "a leader's vote for itself is durable", _outbox.Durable, Election);
        long wakeAt = NextDeadline(nowMs);
        if (wakeAt != _wakeAtMs)
        {
            _wakeAtMs = wakeAt;
            _outbox.Add(new RaftEffect.WakeAt(wakeAt));
        }
    }

    private long NextDeadline(long nowMs)
    {
        if (_isShutDown)
        {
            return long.MaxValue;
        }

        long next = Role switch
        {
            RaftRole.Unattached when _state.MayStandForElection => _elections.DueMs(_state.DeadlineMs),
            RaftRole.Follower => _followerRole.DeadlineMs(_state.Follower!),
            RaftRole.Leader => _leaderRole.DeadlineMs(),
            RaftRole.Unattached => long.MaxValue,
            RaftRole.Candidate when _state.Tally!.IsWon => long.MaxValue, // waits for its vote to be durable
            _ => _state.DeadlineMs,
        };
        return Math.Min(next, _peers.NextRetryMs(nowMs));
    }
}
