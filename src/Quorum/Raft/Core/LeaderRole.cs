using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>Checks the requests that only a leader serves, and announces the start and the end of its epoch.</summary>
internal sealed class LeaderRole(
    RaftOptions options, RaftLogState log, RaftOutbox outbox, PeerTable peers, RoleState state)
{
    public void OnFetch(long nowMs, object token, RaftRequest.Fetch request)
    {
        ErrorCode error = request is { FetchOffset: >= 0, LastFetchedEpoch: >= 0, CurrentEpoch: >= 0, MaxWaitMs: >= 0 }
            ? ValidateLeading(request.CurrentEpoch)
            : ErrorCode.InvalidRequest;
        if (error != ErrorCode.None)
        {
            outbox.Respond(token, new RaftResponse.Fetch(error, state.VouchedLeader));
            return;
        }

        state.Leadership!.Fetches.OnFetch(nowMs, token, request);
    }

    public void OnFetchSnapshot(long nowMs, object token, RaftRequest.FetchSnapshot request)
    {
        ErrorCode error = request.CurrentEpoch < 0 ? ErrorCode.InvalidRequest : ValidateLeading(request.CurrentEpoch);
        if (error == ErrorCode.None)
        {
            state.Leadership!.Fetches.Touch(nowMs, request.Replica);
        }

        outbox.Respond(token, new RaftResponse.Snapshot(error, state.Leader)
        {
            SnapshotId = request.SnapshotId,
            Position = request.Position,
        });
    }

    public void OnVoterChange(long nowMs, object token, RaftRequest request)
    {
        ErrorCode error = request switch
        {
            RaftRequest.UpdateVoter update => ValidateLeading(update.Epoch),
            RaftRequest.UpgradeVersion upgrade when ValidateLeading(upgrade.Epoch) != ErrorCode.None =>
                ErrorCode.NotController,
            _ => ValidateLeading(state.Epoch),
        };
        if (error != ErrorCode.None)
        {
            outbox.Respond(token, new RaftResponse.VoterChange(error, state.Leader, null));
            return;
        }

        state.Leadership!.VoterChanges.OnRequest(nowMs, token, request);
    }

    public void Poll(long nowMs)
    {
        (LeaderProgress leader, FetchServer fetches, VoterChanges changes) = state.Leadership!;
        fetches.AdvanceHighWatermark(nowMs);
        changes.Poll(nowMs);
        if (!log.IsVoter && log.View.Voters.Offset < log.HighWatermark)
        {
            state.BecomeResigned(nowMs, "removed from the voter set");
            return;
        }

        if (nowMs >= fetches.DeadlineMs)
        {
            fetches.RetryParked(nowMs);
        }

        if (nowMs >= leader.CheckQuorumDeadlineMs())
        {
            state.BecomeResigned(nowMs, "a majority of voters stopped fetching");
            return;
        }

        foreach ((int peer, RaftReplicaProgress progress) in leader.OtherVoters)
        {
            if (peer != options.NodeId && nowMs >= progress.NextBeginMs && peers.Control[peer].MaySend(nowMs))
            {
                peers.Send(
                    peers.Control[peer], peer, new RaftRequest.BeginEpoch(options.NodeId, state.Epoch, progress.Key));
            }
        }
    }

    public void PollResigned(long nowMs)
    {
        if (nowMs >= state.DeadlineMs)
        {
            if (!state.IsShuttingDown)
            {
                state.BecomeUnattached(nowMs, state.Epoch, "no successor was elected in time");
            }

            return;
        }

        foreach ((int peer, PeerSlot slot) in peers.Control)
        {
            if (state.EndEpochPending.Contains(peer) && slot.MaySend(nowMs))
            {
                peers.Send(slot, peer, new RaftRequest.EndEpoch(options.NodeId, state.Epoch, state.Successors));
            }
        }
    }

    public long DeadlineMs()
    {
        (LeaderProgress leader, FetchServer fetches, VoterChanges changes) = state.Leadership!;
        long next = Math.Min(leader.CheckQuorumDeadlineMs(), Math.Min(fetches.DeadlineMs, changes.DeadlineMs));
        foreach ((int peer, RaftReplicaProgress progress) in leader.OtherVoters)
        {
            if (peer != options.NodeId && peers.Control[peer].IsIdle)
            {
                next = Math.Min(next, Math.Max(progress.NextBeginMs, peers.Control[peer].NotBeforeMs));
            }
        }

        return next;
    }

    private ErrorCode ValidateLeading(int requestEpoch)
    {
        if (requestEpoch != state.Epoch)
        {
            return requestEpoch < state.Epoch ? ErrorCode.FencedLeaderEpoch : ErrorCode.UnknownLeaderEpoch;
        }

        return state.Role == RaftRole.Leader ? ErrorCode.None : ErrorCode.NotLeaderOrFollower;
    }
}
