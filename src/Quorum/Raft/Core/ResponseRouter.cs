using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>Matches responses and failures with their requests, sets the backoff and passes them to the role.</summary>
internal sealed class ResponseRouter(
    RaftOptions options, PeerTable peers, RoleState state, Elections elections, FollowerRole followerRole)
{
    private const int DiscoveryBackoffLimitMs = 250;

    public void OnResponse(long nowMs, long requestId, RaftResponse response)
    {
        if (peers.EndTrial(requestId, voter => !MayBeFromAnother(voter, response)))
        {
            peers.VoterChange.Take(requestId);
            peers.Take(requestId).Slot?.RetryAtOnce();
            return;
        }

        // The response may belong to a call with which the leader tests a voter's new address (VoterMoves). It proves
        // that the right voter listens there only if the request has passed the check of the voter's key. A success has
        // passed it, and so has INVALID_REQUEST, with which a leader rejects a call to itself.
        bool isProof = response.Error is ErrorCode.None or ErrorCode.InvalidRequest;
        if (state.Leadership?.VoterChanges.Moves.OnResult(nowMs, requestId, isProof) == true)
        {
            return;
        }

        // A role change resets the slots, so a match means that the current role sent the request.
        if (peers.VoterChange.Take(requestId))
        {
            OnChangeResponse(nowMs, response);
            return;
        }

        (int peer, PeerSlot? slot) = peers.Take(requestId);
        peers.OnResponded(peer);
        peers.OnHeard(nowMs, peer);
        RaftRole role = state.Role;
        LeaderAndEpoch before = state.Leader;
        bool isOldNews = response.Error != ErrorCode.None && elections.HasGivenUp(nowMs, response.Leader);
        bool isConsistent = isOldNews
            || state.Learn(nowMs, response.Leader, response.LeaderEndpoint, "reported by another replica");
        if (slot is null || role != state.Role || before != state.Leader)
        {
            return;
        }

        if (state.Follower is { } follower && peer != follower.LeaderId)
        {
            // Only a follower with amnesia asks other voters than its leader (CatchUp). A voter of this quorum that
            // does not lead responds with one of the two errors below, so no other error counts as its answer.
            slot.BackOff(nowMs, options.RetryBackoffMs, DiscoveryBackoffLimitMs);
            if (response.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownLeaderEpoch)
            {
                follower.CatchUp?.OnHeard(peer, namesLeader: response.Leader == state.Leader);
            }

            return;
        }

        if (!isConsistent || response.Leader.Epoch < state.Epoch || IsRejection(response.Error))
        {
            OnRejected(nowMs, peer, slot, response);
            return;
        }

        slot.Succeeded();
        switch (response)
        {
            case RaftResponse.Vote vote:
                elections.OnVoteResponse(nowMs, peer, vote);
                break;
            case RaftResponse.Fetch fetch when state.Follower is not null:
                followerRole.OnFetchResponse(nowMs, fetch);
                break;
            case RaftResponse.Snapshot snapshot when state.Follower is not null:
                followerRole.OnSnapshotResponse(nowMs, slot, snapshot);
                break;
            case RaftResponse.Epoch when state.Leadership is { } leader:
                leader.Progress.OtherVoters[peer].NextBeginMs = nowMs + options.BeginEpochIntervalMs;
                break;
            case RaftResponse.Epoch:
                state.EndEpochPending.Remove(peer);
                break;
            default:
                slot.BackOff(nowMs, options.RetryBackoffMs, DiscoveryBackoffLimitMs);
                break;
        }
    }

    public void OnFailed(long nowMs, long requestId, RpcStatus status)
    {
        bool hasOtherAddress = peers.EndTrial(requestId, static _ => false);
        if (state.Leadership?.VoterChanges.Moves.OnResult(nowMs, requestId, hasReached: false) == true)
        {
            return;
        }

        if (peers.VoterChange.Take(requestId))
        {
            OnChangeFailed(nowMs, status);
            return;
        }

        (int peer, PeerSlot? slot) = peers.Take(requestId);
        if (slot is null)
        {
            return;
        }

        if (hasOtherAddress || (status == RpcStatus.Disconnected && slot.Failures == 0))
        {
            slot.RetryAtOnce();
            return;
        }

        bool isFetching = state.Role is RaftRole.Unattached or RaftRole.Follower;
        slot.BackOff(nowMs, options.RetryBackoffMs, isFetching ? DiscoveryBackoffLimitMs : 1000);
        switch (state.Role)
        {
            case RaftRole.Prospective or RaftRole.Candidate when status == RpcStatus.Refused:
                elections.OnVoteFailed(nowMs, peer);
                break;
            case RaftRole.Prospective when status == RpcStatus.UnsupportedVersion:
                elections.OnPreVoteUnsupported(nowMs, peer);
                break;
            case RaftRole.Leader when status == RpcStatus.Refused:
                state.Leadership!.Progress.OtherVoters[peer].NextBeginMs = nowMs + options.BeginEpochIntervalMs;
                break;
            case RaftRole.Resigned when status == RpcStatus.Refused:
                state.EndEpochPending.Remove(peer);
                break;
            case RaftRole.Follower when status == RpcStatus.Refused && peer == state.Follower!.LeaderId:
                state.Follower.WasRefused = true;
                elections.CheckRefusingLeader(nowMs);
                break;
            default:
                break;
        }
    }

    private bool MayBeFromAnother(int voter, RaftResponse response) =>
        response.Error is ErrorCode.InvalidVoterKey or ErrorCode.InconsistentClusterId
        || (response.Error == ErrorCode.NotLeaderOrFollower
            && (response.Leader.LeaderId ?? state.Follower?.LeaderId) == voter);

    // The follower handles snapshot errors separately.
    private static bool IsRejection(ErrorCode error) => error is not (ErrorCode.None
        or ErrorCode.SnapshotNotFound or ErrorCode.PositionOutOfRange);

    private void OnRejected(long nowMs, int peer, PeerSlot slot, RaftResponse response)
    {
        slot.BackOff(
            nowMs, options.RetryBackoffMs, state.Follower is null ? DiscoveryBackoffLimitMs : options.FetchTimeoutMs);
        if (response is RaftResponse.Vote vote)
        {
            // A retry in the same epoch would be rejected too.
            elections.OnVoteResponse(nowMs, peer, vote with { Granted = false, AgreesWithAmnesia = null });
        }
        else if (state.Follower is { } follower && response.Error == ErrorCode.NotLeaderOrFollower
            && response.Leader.Epoch == state.Epoch)
        {
            // The leader of this epoch has restarted or resigned.
            elections.OnLeaderGone(nowMs, follower);
        }
        else if (state.Role == RaftRole.Resigned)
        {
            state.EndEpochPending.Remove(peer);
        }
    }

    private void OnChangeResponse(long nowMs, RaftResponse response)
    {
        state.Learn(nowMs, response.Leader, response.LeaderEndpoint, "reported by another replica");
        if (state.Leadership is not null && response is RaftResponse.Versions versions)
        {
            state.Leadership.VoterChanges.OnVersions(nowMs, versions);
        }
        else if (state.Follower is { } follower && response.Error == ErrorCode.None)
        {
            follower.HasUpdatedLeader = true;
        }
    }

    private void OnChangeFailed(long nowMs, RpcStatus status)
    {
        if (state.Leadership is not null)
        {
            state.Leadership.VoterChanges.OnVersions(
                nowMs, new RaftResponse.Versions(ErrorCode.BrokerNotAvailable, null));
        }
        else if (state.Follower is { } follower && status == RpcStatus.UnsupportedVersion)
        {
            follower.HasUpdatedLeader = true; // the leader does not support UpdateRaftVoter
        }
    }
}
