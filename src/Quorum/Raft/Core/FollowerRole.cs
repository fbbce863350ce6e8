using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>Finds the leader, fetches its records and snapshots, and keeps this replica's voter entry current.
/// </summary>
/// <remarks>
/// <para>A replica that knows no leader sends fetches to all voters and bootstrap servers. A node that does not lead
/// rejects the fetch. It names its leader only if it has itself fetched from that leader, and still trusts it
/// (<see cref="RoleState.VouchedLeader"/>). This is how a broker finds a new active controller.</para>
/// <para>A follower has one fetch in flight. A voter sends the next fetch only when it has flushed the records of the
/// last response, because the leader counts the fetch's offset for its commits. See src/Quorum/Raft/README.md.</para>
/// </remarks>
internal sealed class FollowerRole(
    RaftOptions options, RaftLogState log, RaftOutbox outbox, PeerTable peers, RoleState state, Elections elections)
{
    /// <summary>The longest wait of a fetch without this replica's id (see <c>FetchKey</c>). It is short, because while
    /// the leader parks that fetch, the replica cannot send the first fetch that counts for commits.</summary>
    private const int AnonymousWaitMs = 50;

    // A leader serves an anonymous fetch and does not count it, in Apache Kafka too. A replica with amnesia may have
    // promised a later leader to acknowledge nothing more to this one.
    private ReplicaKey FetchKey => state.HasAmnesia ? new ReplicaKey(-1, default) : options.OwnKey;

    // True if only the current voters can be candidates that hold a vote which this replica has forgotten. With dynamic
    // voters, a removed voter can still be a candidate, and so can a node that an earlier leader has tried to add.
    // There is no such node while the cluster has its first leader and no voter was removed. And if this replica is no
    // voter, no candidate counts its vote.
    private bool KnowsAllCandidates => log.KRaftVersion == 0 || !log.IsVoter
        || (log.View.LatestSnapshot is not { EndOffset: > 0 } && !log.View.Voters.HasRemovals
            && log.View.EndOffsetForEpoch(state.Epoch - 1).EndOffset == 0);

    /// <summary>The offset below which this replica gives up no record that changes the metadata, whatever a leader
    /// says.</summary>
    /// <remarks>A replica with amnesia may have gone back to a deposed leader, which lacks later commits without any
    /// fault. So it insists only on the first record, which every leader of its history has.</remarks>
    private long DefendedEnd =>
        Math.Max(state.HasAmnesia ? Math.Min(log.View.KnownCommitted, 1) : log.View.KnownCommitted, log.HighWatermark);

    public void PollUnattached(long nowMs)
    {
        if (nowMs >= elections.DueMs(state.DeadlineMs) && state.MayStandForElection)
        {
            state.BecomeProspective(nowMs, "no leader");
            return;
        }

        Search(nowMs, peers.Fetch);
    }

    /// <summary>Lets a voter without a leader find the other voters, whose stored addresses may be outdated.</summary>
    public void AskBootstrapServers(long nowMs)
    {
        if (state.Role == RaftRole.Prospective && log.KRaftVersion > 0 && !state.IsOnlyVoter)
        {
            Search(nowMs, peers.Fetch.Where(static source => source.Key < 0));
        }
    }

    public void Poll(long nowMs, FollowerState follower)
    {
        if (nowMs >= follower.FetchDeadlineMs && !log.CanLead)
        {
            state.BecomeUnattached(nowMs, state.Epoch, "fetch from leader timed out");
            return;
        }

        if (state.MayStandForElection
            && (nowMs >= follower.FetchDeadlineMs || nowMs >= elections.DueMs(follower.ElectionAtMs)))
        {
            state.BecomeProspective(nowMs, follower.LeaderGone ? "lost the leader" : "fetch from leader timed out");
            return;
        }

        PollCatchUp(nowMs, follower);
        PollVoterUpdate(nowMs, follower);
        PeerSlot slot = peers.Fetch[follower.LeaderId];
        if (!slot.MaySend(nowMs))
        {
            return;
        }

        if (follower.Snapshot is { } snapshot)
        {
            if (!follower.IsSnapshotBusy)
            {
                peers.Send(slot, follower.LeaderId, new RaftRequest.FetchSnapshot(
                    FetchKey, state.Epoch, snapshot, follower.SnapshotPosition));
            }
        }
        else if (!log.IsBusy && log.DurableEnd == log.EndOffset)
        {
            // A fetch acknowledges all earlier offsets, so they must be durable first.
            peers.Send(slot, follower.LeaderId, NextFetch(follower.CatchUp switch
            {
                null => options.FetchMaxWaitMs,
                { HasLeadersLog: true } => AnonymousWaitMs,
                _ => 0,
            }));
            follower.CatchUp?.OnAsked(nowMs, follower.LeaderId);
        }
    }

    public long DeadlineMs(FollowerState follower)
    {
        long withoutElection = log.CanLead ? long.MaxValue : follower.FetchDeadlineMs;
        long next = state.MayStandForElection
            ? Math.Min(follower.FetchDeadlineMs, elections.DueMs(follower.ElectionAtMs))
            : withoutElection;
        return VoterUpdate(follower) is null ? next : Math.Min(next, follower.NextVoterUpdateMs);
    }

    public void OnFetchResponse(long nowMs, RaftResponse.Fetch response)
    {
        FollowerState follower = state.Follower!;
        OnContact(nowMs, follower);
        log.JoinedAtOffset ??= response.HighWatermark > 0 ? response.HighWatermark : null;
        state.LeaderVoters = response.LeaderVoters;
        follower.CatchUp?.OnHeard(follower.LeaderId, namesLeader: true);
        follower.CatchUp?.IsOutsider = response.LeaderVoters is { } counted && !counted.Contains(options.NodeId)
            && !counted.MajoritiesOverlap(log.Voters);
        if (response.Diverging is { } diverging)
        {
            long end = log.LastMatch(diverging);
            if (diverging.EndOffset == 0 && log.View.EndOffsetForEpoch(log.View.LastEpoch - 1).EndOffset is var start
                && start < log.EndOffset && log.View.IsIdle(start, log.EndOffset))
            {
                end = start; // The last epoch had two leaders. The next fetch compares the batch before it.
            }
            else
            {
                KeepDecisions(follower, Math.Min(end, diverging.EndOffset));
            }

            follower.LeaderHighWatermark = 0;
            log.TruncateTo(end);
        }
        else if (response.SnapshotId is { EndOffset: var snapshotEnd } && snapshotEnd < DefendedEnd)
        {
            // The leader's snapshot ends before records that this replica knows as committed. Truncate to one record
            // before the snapshot's end, so that no local snapshot with the same end offset remains.
            KeepDecisions(follower, snapshotEnd - 1);
            follower.LeaderHighWatermark = 0;
            log.TruncateTo(snapshotEnd - 1);
        }
        else if (response.SnapshotId is { } snapshot)
        {
            follower.Snapshot = snapshot;
            follower.SnapshotPosition = 0;
        }
        else
        {
            follower.HasMatched = true;
            follower.LeaderHighWatermark = response.HighWatermark;
            if (!response.Records.IsEmpty)
            {
                log.IsBusy = true;
                outbox.Add(new RaftEffect.Append(response.Records));
            }
            else
            {
                log.Commit(Math.Min(response.HighWatermark, log.EndOffset));
                follower.CatchUp?.HasLeadersLog |=
                    log.View.LastEpoch == state.Epoch && log.EndOffset >= response.HighWatermark;
            }
        }
    }

    public void OnSnapshotResponse(long nowMs, PeerSlot slot, RaftResponse.Snapshot response)
    {
        FollowerState follower = state.Follower!;
        OnContact(nowMs, follower);
        long next = response.Position + response.Bytes.Length;
        bool isLast = next == response.SizeBytes;
        if (response.Error != ErrorCode.None || follower.Snapshot != response.SnapshotId
            || response.Position != follower.SnapshotPosition || next > response.SizeBytes
            || (response.Bytes.IsEmpty && !isLast))
        {
            follower.Snapshot = null;
            slot.BackOff(nowMs, options.RetryBackoffMs);
            return;
        }

        follower.IsSnapshotBusy = true;
        outbox.Add(new RaftEffect.WriteSnapshotChunk(response.SnapshotId, response.Position, response.Bytes, isLast));
    }

    public void OnSnapshotProgress(LogPoint id, long position)
    {
        if (state.Follower is { } follower && follower.Snapshot == id)
        {
            follower.SnapshotPosition = position;
            follower.IsSnapshotBusy = false;
        }
    }

    public void OnSnapshotInstalled(LogPoint id)
    {
        Invariant.Require(state.Role != RaftRole.Leader, "a leader never loads a snapshot", id, state.Election);
        log.OnSnapshotInstalled(id);
        state.Follower?.Snapshot = null;
        state.Follower?.IsSnapshotBusy = false;
    }

    public void OnSnapshotRejected(long nowMs, LogPoint id)
    {
        if (state.Follower is { } follower && follower.Snapshot == id)
        {
            follower.Snapshot = null;
            follower.IsSnapshotBusy = false;
            BackOffFetch(nowMs);
        }
    }

    public void BackOffFetch(long nowMs)
    {
        if (state.Follower is { } follower)
        {
            follower.DamagePauseMs =
                Math.Min(Math.Max(2 * follower.DamagePauseMs, options.RetryBackoffMs), options.FetchTimeoutMs / 4);
            peers.Fetch[follower.LeaderId].BackOff(nowMs, follower.DamagePauseMs);
        }
    }

    private void OnContact(long nowMs, FollowerState follower)
    {
        follower.FetchDeadlineMs = nowMs + options.FetchTimeoutMs;
        state.ServedUntilMs = follower.FetchDeadlineMs;
        follower.HasFetched = true;
        follower.WasRefused = false;
        follower.LeaderGone = false;
        follower.ElectionAtMs = long.MaxValue;
        elections.ResetBackoff();
    }

    private RaftRequest.Fetch NextFetch(int maxWaitMs) =>
        new(FetchKey, state.Epoch, log.DurableEnd, log.View.LastEpoch, log.HighWatermark, maxWaitMs)
        {
            LastChecksum = state.Follower is { HasMatched: true } ? null : log.View.ChecksumBefore(log.DurableEnd),
        };

    private void Search(long nowMs, IEnumerable<KeyValuePair<int, PeerSlot>> sources)
    {
        foreach ((int peer, PeerSlot slot) in sources)
        {
            if (slot.MaySend(nowMs))
            {
                peers.Send(slot, peer, NextFetch(maxWaitMs: 0));
            }
        }
    }

    /// <summary>Stops this replica if a truncation would remove committed records that change the metadata (decisions).
    /// Every leader of its history has those records, so this leader must have another history.</summary>
    /// <remarks>Committed no-op records may be removed. An idle controller writes two of them a second, so the disk
    /// backups of a cluster's nodes never end at the same offset. After a restore, the node with the newest backup must
    /// give up its extra no-op records. See docs/internals/histories.md.</remarks>
    private void KeepDecisions(FollowerState follower, long keptEnd)
    {
        long committed = DefendedEnd;
        if (keptEnd < committed && !log.View.IsIdle(keptEnd, committed))
        {
            throw HistoryConflictException.Forked(follower.LeaderId, Math.Max(committed, log.View.KnownCommitted));
        }
    }

    // Asks the other voters who leads, so that CatchUp can tell whether this replica follows the latest leader. The
    // question is an ordinary fetch: any voter that does not lead, also one of Apache Kafka, rejects it with its epoch
    // and its leader.
    private void PollCatchUp(long nowMs, FollowerState follower)
    {
        if (follower.CatchUp is not { } catchUp)
        {
            return;
        }

        if (catchUp.IsComplete(log.Voters, KnowsAllCandidates))
        {
            state.EndAmnesia();
            return;
        }

        foreach (int voter in peers.Control.Keys)
        {
            if (voter != follower.LeaderId && peers.Fetch[voter].MaySend(nowMs))
            {
                peers.Send(peers.Fetch[voter], voter, NextFetch(maxWaitMs: 0));
                catchUp.OnAsked(nowMs, voter);
            }
        }
    }

    private void PollVoterUpdate(long nowMs, FollowerState follower)
    {
        if (nowMs >= follower.NextVoterUpdateMs && VoterUpdate(follower) is { } request)
        {
            follower.NextVoterUpdateMs = nowMs + options.FetchTimeoutMs;
            peers.Send(peers.VoterChange, follower.LeaderId, request);
        }
    }

    private RaftRequest? VoterUpdate(FollowerState follower)
    {
        if (state.IsShuttingDown || !peers.VoterChange.IsIdle || !follower.HasFetched || state.HasAmnesia
            || options.OwnVoter is not { } own)
        {
            return null;
        }

        bool isListed = log.Voters.TryGet(options.NodeId, out Voter? listed);
        if (log.IsVoter)
        {
            bool isKnown = log.KRaftVersion > 0 ? listed!.Value.SameAs(own) : follower.HasUpdatedLeader;
            return isKnown ? null : new RaftRequest.UpdateVoter(
                state.Epoch, own.Key, own.Listeners, own.MinKRaftVersion, own.MaxKRaftVersion);
        }

        // An operator removes a voter in order to stop it. If it added itself again, it would become a dead voter.
        if (log.KRaftVersion == 0 || !options.AutoJoin || log.WasRemoved)
        {
            return null;
        }

        // A voter with this id and a lost directory must be removed first.
        return isListed
            ? new RaftRequest.RemoveVoter(listed!.Value.Key)
            : new RaftRequest.AddVoter(own.Key, own.Listeners, AckWhenCommitted: false);
    }
}
