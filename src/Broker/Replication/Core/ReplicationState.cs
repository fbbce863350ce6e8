using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication.Core;

/// <summary>The replication state of one partition on one node: role, ISR, follower progress and high watermark. It
/// only makes decisions; the caller appends, truncates, contacts the controller and wakes waiters.</summary>
/// <remarks>
/// <para>The high watermark is the lowest log end in the ISR. If the leader's log ends at 10, and its two in-sync
/// followers have fetched from 9 and 8, it is 8, and the records below 8 are committed. It stands still while the ISR
/// has fewer members than min.insync.replicas, which is capped at the number of replicas that are not being added
/// (<see cref="IsrRules.MinIsr"/>).</para>
/// <para>The rule: every replica that the controller could elect has all committed records. So while a change of the
/// ISR is pending, the high watermark waits for the larger of the old and the new set, because the controller may have
/// committed either. It also waits for a caught-up replica that is about to join, which otherwise might never reach a
/// moving high watermark.</para>
/// <para>A write with acks=1 waits for the same replicas, but not for the minimum (<see cref="ReplicatedEnd"/>). Below
/// the minimum, a replica that has left the ISR can still be elected (KIP-966), and would lack that write. So the
/// leader first has the controller end that eligibility.</para>
/// <para>On the leader, HighWatermark &lt;= ReplicatedEnd &lt;= LogEndOffset, and none of the three falls within an
/// epoch. The maximal ISR contains the ISR, and equals it unless an expansion is pending.</para>
/// <para>The class uses no clock, file or lock, and follows KIP-392, 497, 841, 903 and 966. See
/// src/Broker/Replication/README.md.</para>
/// </remarks>
internal sealed class ReplicationState(int localId, long lagTimeMaxMs, IReplicaEligibility eligibility)
{
    private ReplicaProgress[] _others = []; // sorted by id

    // These arrays are replaced and never changed, so views share them.
    private int[] _replicas = [];
    private int[] _isr = [];
    private int[] _maximalIsr = [];
    private int _uncountedReplicas;

    // The partition epoch in which only members of the ISR can be elected, although it is below the minimum.
    private int _exclusiveEpoch = -1;

    public PartitionRole Role { get; private set; }

    /// <summary>The leader's broker id, or -1 when the partition has no leader.</summary>
    public int LeaderId { get; private set; } = -1;

    public int LeaderEpoch { get; private set; } = -1;

    public int PartitionEpoch { get; private set; } = -1;

    /// <summary>The first offset of the current leader epoch. Valid only on the leader.</summary>
    public long EpochStartOffset { get; private set; }

    public long LogEndOffset { get; private set; }

    public long HighWatermark { get; private set; }

    /// <summary>The offset below which all in-sync replicas have the records. It equals the high watermark, except that
    /// it also moves below min.insync.replicas once no other replica can be elected. Valid only on the leader.
    /// </summary>
    public long ReplicatedEnd { get; private set; }

    /// <summary>The offset from which the local records wait for a flush, and must not be acknowledged.</summary>
    public long FlushLimit { get; set; } = long.MaxValue;

    public AckRules Rules { get; set; } = new(MinIsr: 1);

    public IReadOnlyList<int> Replicas => _replicas;

    /// <summary>The other replicas in the order of their ids. Empty unless this one leads.</summary>
    public IReadOnlyCollection<ReplicaProgress> Followers => _others;

    /// <summary>The ISR that the controller has committed, as far as this node knows.</summary>
    public IReadOnlyList<int> Isr => _isr;

    /// <summary>The committed ISR plus the members of a pending expansion.</summary>
    public IReadOnlyList<int> MaximalIsr => _maximalIsr;

    public IsrProposal? Pending { get; private set; }

    /// <summary>The newest state of the partition that this replica knows. The controller's response to a proposal can
    /// have made it newer than the broker's metadata.</summary>
    public PartitionAssignment Known => new(LeaderId, LeaderEpoch, PartitionEpoch, _replicas, _isr, _uncountedReplicas);

    /// <summary>The number of in-sync replicas that a commit needs.</summary>
    public int EffectiveMinIsr => IsrRules.MinIsr(Rules.MinIsr, _replicas.Length, _uncountedReplicas);

    /// <summary>The offset up to which appends with acks=all may be acknowledged.</summary>
    public long AcknowledgedEnd => HighWatermark;

    /// <summary>The offset up to which appends with acks=1 may be acknowledged.</summary>
    public long AcksOneEnd => Rules.IsLeaderOnly ? FlushLimit : ReplicatedEnd;

    /// <summary>The error code for an acks=all append that the high watermark has passed. It is an error if the maximal
    /// ISR (KIP-497) has become smaller than min.insync.replicas since the write.</summary>
    public ErrorCode Acknowledgement =>
        EffectiveMinIsr <= MaximalIsr.Count ? ErrorCode.None : ErrorCode.NotEnoughReplicasAfterAppend;

    public bool IsUnderMinIsr => _isr.Length < EffectiveMinIsr;

    private bool MayOthersBeElected => IsUnderMinIsr && _exclusiveEpoch != PartitionEpoch;

    /// <summary>True if every replica that could become the leader is known to have exactly this log.</summary>
    public bool IsReplicated(long logStartOffset) => HighWatermark >= LogEndOffset && !IsUnderMinIsr
        && Array.TrueForAll(_others, replica => Array.IndexOf(_maximalIsr, replica.Id) < 0
            || (replica.LogEndOffset == LogEndOffset && replica.LogStartOffset >= logStartOffset));

    /// <summary>Becomes or stays the leader. Returns true for a new epoch, whose start the caller must record at
    /// <paramref name="logEndOffset"/> before any append.</summary>
    public bool BecomeLeader(PartitionAssignment assignment, long logEndOffset, long highWatermark, long nowMs)
    {
        if (IsStale(assignment))
        {
            return false;
        }

        bool wasLeader = Role == PartitionRole.Leader;
        bool isNewEpoch = !wasLeader || assignment.LeaderEpoch > LeaderEpoch;
        ForgetWithdrawn(assignment, nowMs);
        Adopt(assignment, PartitionRole.Leader);
        if (isNewEpoch)
        {
            EpochStartOffset = logEndOffset;
            LogEndOffset = logEndOffset;
            HighWatermark = wasLeader ? HighWatermark : highWatermark;
            ReplicatedEnd = HighWatermark;
            foreach (ReplicaProgress replica in _others)
            {
                replica.Reset(nowMs, logEndOffset, !wasLeader, Array.IndexOf(_isr, replica.Id) >= 0);
            }
        }

        _ = AdvanceHighWatermark(nowMs);
        return isNewEpoch;
    }

    /// <summary>Becomes or stays a follower. Returns true for a new leader epoch, which restarts fetching.</summary>
    public bool BecomeFollower(PartitionAssignment assignment)
    {
        if (IsStale(assignment))
        {
            return false;
        }

        bool isNewEpoch = Role != PartitionRole.Follower || assignment.LeaderEpoch > LeaderEpoch;
        Adopt(assignment, PartitionRole.Follower);
        return isNewEpoch;
    }

    /// <summary>Takes over what the previous instance for this log knew, before the first assignment.</summary>
    /// <remarks>A replica gets a new instance after a move to another disk or a repair, in the same leader epoch. The
    /// controller can still commit that epoch's pending proposal. If the new instance forgot it, it would commit
    /// records without a follower that can become the leader.</remarks>
    public void Inherit(PartitionAssignment known, IsrProposal? pending)
    {
        Adopt(known, PartitionRole.None);
        Pending = pending;
        _maximalIsr = pending is { IsExpansion: true } ? [.. pending.NewIsr.Select(one => one.BrokerId)] : _isr;
    }

    /// <summary>Clears the role when the replica is removed from this node.</summary>
    public void Leave()
    {
        Role = PartitionRole.None;
        Pending = null;
        _others = [];
    }

    public bool IsStale(PartitionAssignment assignment) =>
        assignment.LeaderEpoch < LeaderEpoch || assignment.PartitionEpoch < PartitionEpoch;

    /// <summary>Records a leader append. Returns true if the high watermark advanced, as it does without
    /// followers.</summary>
    public bool Appended(long logEndOffset, long nowMs)
    {
        Invariant.Require(Role == PartitionRole.Leader, "only the leader appends new records");
        Invariant.Require(logEndOffset >= LogEndOffset, "a leader's log only grows", logEndOffset, LogEndOffset);
        LogEndOffset = logEndOffset;
        return AdvanceHighWatermark(nowMs);
    }

    /// <summary>Records a follower's progress. Returns false for an unknown replica or a stale broker epoch.</summary>
    public bool Fetched(in FollowerFetch fetch, out bool highWatermarkMoved)
    {
        highWatermarkMoved = false;
        if (Role != PartitionRole.Leader || Other(fetch.ReplicaId) is not { } replica)
        {
            return false;
        }

        long before = replica.LogEndOffset;
        if (!replica.TryUpdate(fetch, LogEndOffset))
        {
            return false;
        }

        highWatermarkMoved = (before != replica.LogEndOffset || replica.IsStuck) && AdvanceHighWatermark(fetch.TimeMs);
        return true;
    }

    /// <summary>Forgets the progress of a follower that is about to give up its copy. Returns false if it is in the
    /// ISR, or may be put there by a pending proposal.</summary>
    public bool TryForget(int replicaId, long nowMs)
    {
        if (Role != PartitionRole.Leader || _maximalIsr.Contains(replicaId) || Other(replicaId) is not { } replica)
        {
            return false;
        }

        replica.Reset(nowMs, LogEndOffset, isNewLeader: true, isInSync: false);
        return true;
    }

    /// <summary>Returns the lowest log start offset of all live replicas. DeleteRecords waits for it.</summary>
    public long LowWatermark(long logStartOffset)
    {
        long low = logStartOffset;
        foreach (ReplicaProgress replica in _others)
        {
            if (eligibility.IsAlive(replica.Id))
            {
                low = Math.Min(low, replica.LogStartOffset);
            }
        }

        return low;
    }

    /// <summary>Proposes adding a replica that has all acknowledged records, and has reached the epoch start offset.
    /// Returns the proposal to send, or null.</summary>
    public IsrProposal? ProposeExpansion(int replicaId)
    {
        if (Role != PartitionRole.Leader || Pending is not null || Array.IndexOf(_isr, replicaId) >= 0
            || Other(replicaId) is not { } replica
            || LacksCommitted(replica)
            || !MayJoin(replica))
        {
            return null;
        }

        return Propose([.. _isr, replicaId], isExpansion: true);
    }

    /// <summary>Proposes adding any caught-up replica, such as one whose broker was fenced until now. Returns null if
    /// there is none.</summary>
    public IsrProposal? ProposeExpansionOfAny(long nowMs)
    {
        foreach (ReplicaProgress replica in _others)
        {
            if (replica.IsCaughtUp(LogEndOffset, nowMs, lagTimeMaxMs) && ProposeExpansion(replica.Id) is { } proposal)
            {
                return proposal;
            }
        }

        return null;
    }

    /// <summary>Proposes removing the replicas that have lagged too long. Returns null if there is no change.</summary>
    public IsrProposal? ProposeShrink(long nowMs)
    {
        if (Role != PartitionRole.Leader || Pending is not null)
        {
            return null;
        }

        int[] kept = Array.FindAll(_isr, id => id == localId
            || (Other(id) is { } replica
                && replica.IsCaughtUp(LogEndOffset, nowMs, lagTimeMaxMs)));
        return kept.Length == _isr.Length ? null : Propose(kept, isExpansion: false);
    }

    /// <summary>Proposes that the replicas outside the ISR are no longer elected, if writes with acks=1 need that.
    /// Otherwise returns null.</summary>
    public IsrProposal? ProposeEndOfEligibility()
    {
        if (Role != PartitionRole.Leader || Pending is not null || !MayOthersBeElected || Rules.IsLeaderOnly)
        {
            return null;
        }

        // The members' broker epochs guard only a join, and a member may not have fetched from this leader yet.
        (int, long)[] members = Array.ConvertAll(_isr, static id => (id, -1L));
        return Pending = new IsrProposal(LeaderEpoch, PartitionEpoch, members, IsExpansion: false)
        {
            EndsEligibility = true,
        };
    }

    /// <summary>Applies the controller's response to <paramref name="proposal"/>.</summary>
    public IsrChangeResult HandleIsrResponse(
        IsrProposal proposal, IsrChangeResponse response, long nowMs, out bool highWatermarkMoved)
    {
        highWatermarkMoved = false;
        if (!ReferenceEquals(proposal, Pending))
        {
            return IsrChangeResult.Stale;
        }

        switch (response.Error)
        {
            case ErrorCode.None:
                if (response.LeaderEpoch != LeaderEpoch || response.PartitionEpoch < PartitionEpoch)
                {
                    return IsrChangeResult.Stale;
                }

                if (!proposal.IsExpansion && response.PartitionEpoch > PartitionEpoch)
                {
                    // The response does not say if the controller keeps the removed replica as an eligible leader. So
                    // all replicas count until the metadata of this change arrives.
                    _uncountedReplicas = 0;
                }

                PartitionEpoch = response.PartitionEpoch;
                _exclusiveEpoch = proposal.EndsEligibility ? PartitionEpoch : -1;
                Commit([.. response.Isr]);
                highWatermarkMoved = AdvanceHighWatermark(nowMs);
                return IsrChangeResult.Applied;
            case ErrorCode.IneligibleReplica or ErrorCode.OperationNotAttempted when !proposal.EndsEligibility:
                Commit(_isr);
                highWatermarkMoved = AdvanceHighWatermark(nowMs);
                return IsrChangeResult.Withdrawn;
            case ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.InvalidUpdateVersion
                or ErrorCode.FencedLeaderEpoch or ErrorCode.NewLeaderElected or ErrorCode.InvalidRequest:
                // The proposal may have been committed, so it stays pending until newer metadata replaces it.
                return IsrChangeResult.Stale;
            default:
                return IsrChangeResult.Retry;
        }
    }

    /// <summary>Recomputes the high watermark and <see cref="ReplicatedEnd"/>. Returns true if the high watermark
    /// advanced.</summary>
    public bool AdvanceHighWatermark(long nowMs)
    {
        if (Role != PartitionRole.Leader || MayOthersBeElected)
        {
            return false;
        }

        long candidate = Math.Min(LogEndOffset, FlushLimit);
        foreach (ReplicaProgress replica in _others)
        {
            if (replica.LogEndOffset < candidate && LimitsHighWatermark(replica, nowMs))
            {
                candidate = replica.LogEndOffset;
            }
        }

        ReplicatedEnd = Math.Max(ReplicatedEnd, candidate);
        Invariant.Require(
            HighWatermark <= ReplicatedEnd && ReplicatedEnd <= LogEndOffset,
            "the replicated end is between the high watermark and the log's end", HighWatermark, ReplicatedEnd);
        if (candidate <= HighWatermark || IsUnderMinIsr)
        {
            return false;
        }

        Invariant.Require(
            candidate <= LogEndOffset, "a high watermark is at most the log's end", candidate, LogEndOffset);
        HighWatermark = candidate;
        return true;
    }

    /// <summary>Forgets the progress of followers that the controller has taken out of the ISR although their broker is
    /// active. Such a follower has asked to leave, for example because its disk hangs. It was caught up a moment ago,
    /// so the high watermark would otherwise wait for it as for a replica that is about to join.</summary>
    private void ForgetWithdrawn(PartitionAssignment assignment, long nowMs)
    {
        foreach (ReplicaProgress replica in _others)
        {
            if (assignment.PartitionEpoch > PartitionEpoch && _maximalIsr.Contains(replica.Id)
                && !assignment.Isr.Contains(replica.Id) && eligibility.MayJoinIsr(replica.Id, replica.BrokerEpoch))
            {
                replica.Reset(nowMs, LogEndOffset, isNewLeader: true, isInSync: false);
            }
        }
    }

    // An in-sync replica can become the leader, so it also needs what was acknowledged with acks=1 while the high
    // watermark stood still.
    private bool LacksCommitted(ReplicaProgress replica) =>
        replica.LogEndOffset < ReplicatedEnd || replica.LogEndOffset < EpochStartOffset;

    private bool LimitsHighWatermark(ReplicaProgress replica, long nowMs) =>
        Array.IndexOf(_maximalIsr, replica.Id) >= 0
        || (replica.IsCaughtUp(LogEndOffset, nowMs, lagTimeMaxMs) && !replica.IsStuck
            && MayJoin(replica));

    // A follower with a slow disk would delay each write, so it returns only if the ISR needs it.
    private bool MayJoin(ReplicaProgress replica) => eligibility.MayJoinIsr(replica.Id, replica.BrokerEpoch)
        && !(replica.IsSlow && _isr.Length >= IsrRules.NeededWithoutSlow(EffectiveMinIsr));

    private void Adopt(PartitionAssignment assignment, PartitionRole role)
    {
        Invariant.Require(
            assignment.LeaderEpoch >= LeaderEpoch && assignment.PartitionEpoch >= PartitionEpoch,
            "leader and partition epochs never decrease", LeaderEpoch, assignment);
        bool isNewer = assignment.PartitionEpoch > PartitionEpoch || assignment.LeaderEpoch > LeaderEpoch;
        Role = role;
        LeaderId = assignment.LeaderId;
        LeaderEpoch = assignment.LeaderEpoch;
        PartitionEpoch = assignment.PartitionEpoch;
        _replicas = [.. assignment.Replicas];
        _uncountedReplicas = assignment.UncountedReplicas;
        if (isNewer || Pending is null)
        {
            Commit([.. assignment.Isr]);
        }

        _others = role == PartitionRole.Leader
            ? [.. _replicas.Where(id => id != localId).Order().Select(id => Other(id) ?? new ReplicaProgress(id))]
            : [];
    }

    private ReplicaProgress? Other(int id)
    {
        foreach (ReplicaProgress replica in _others)
        {
            if (replica.Id == id)
            {
                return replica;
            }
        }

        return null;
    }

    private IsrProposal Propose(int[] isr, bool isExpansion)
    {
        Invariant.Require(Pending is null, "a partition has one ISR proposal at a time", PartitionEpoch, Pending);
        (int, long)[] members = Array.ConvertAll(isr, id => (id, EpochOf(id)));
        Pending = new IsrProposal(LeaderEpoch, PartitionEpoch, members, isExpansion);
        _maximalIsr = isExpansion ? isr : _isr;
        return Pending;
    }

    private long EpochOf(int brokerId)
    {
        if (brokerId == localId)
        {
            return eligibility.LocalBrokerEpoch;
        }

        return Other(brokerId)?.BrokerEpoch ?? -1;
    }

    private void Commit(int[] isr)
    {
        foreach (int id in isr)
        {
            Invariant.Require(Array.IndexOf(_replicas, id) >= 0, "every ISR member is a replica", id, PartitionEpoch);
        }

        Pending = null;
        _isr = isr;
        _maximalIsr = isr;
    }
}
