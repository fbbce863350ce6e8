using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Classic;

/// <summary>Starts and completes rebalances of classic groups, and expires their members.</summary>
/// <remarks>
/// <para>Say members A and B read six partitions in generation 4, and C sends JoinGroup. The group goes to
/// PreparingRebalance, and parks C's request. The next heartbeats of A and B get REBALANCE_IN_PROGRESS, so they join
/// again too. When all have joined, or the rebalance timeout has removed those that have not, generation 5 begins
/// (CompletingRebalance), and all joins get their response.</para>
/// <para>One member is the group's leader. It gets all subscriptions, computes the assignment, and sends it with
/// SyncGroup. When the record with that assignment is committed, the group is Stable, and each member's SyncGroup
/// returns its two partitions. From generation 5 on, a commit with generation 4 is rejected, so a member that has
/// missed the rebalance cannot overwrite the new owner's offsets.</para>
/// <para>Unlike the other types, a classic group is changed directly, and its record only stores the result. See
/// "Classic and consumer groups" in docs/internals/groups.md.</para>
/// </remarks>
internal sealed class ClassicRebalances(GroupServices services, ShardTimers timers, GroupEvents events)
{
    /// <summary>The session timeout of a new member while its first JoinGroup is parked.</summary>
    private const int NewMemberJoinTimeoutMs = 5 * 60 * 1000;

    public GroupEvents Events => events;

    /// <summary>Starts a rebalance, or tries to complete the one in progress.</summary>
    public CoordinatorDecision Begin(ClassicGroup group, RebalanceCause cause) =>
        group.State is ClassicState.PreparingRebalance or ClassicState.Dead
            ? TryComplete(group)
            : Prepare(group, cause);

    /// <summary>Completes the join phase if all members have joined. A group's first rebalance waits for the initial
    /// delay instead.</summary>
    public CoordinatorDecision TryComplete(ClassicGroup group) =>
        group.State == ClassicState.PreparingRebalance && group.HaveAllJoined
            && group.PreviousState != ClassicState.Empty
            ? CompleteJoin(group)
            : CoordinatorDecision.Nothing;

    public void AddMember(ClassicGroup group, ClassicMember member, DeferredResponse<JoinGroupResponse> deferred)
    {
        member.IsNew = true;
        member.Join = deferred;
        if (group is { State: ClassicState.PreparingRebalance, PreviousState: ClassicState.Empty })
        {
            group.HasNewMembers = true;
        }

        group.Add(member);
        StartSessionTimer(group, member.Id, NewMemberJoinTimeoutMs);
    }

    /// <summary>Restarts the member's session timer.</summary>
    public void RenewSession(ClassicGroup group, ClassicMember member)
    {
        // The first renewal always sets a new timer. A timer that already has this key may belong to an earlier group
        // object with the same id, and would expire the member in that object.
        if (member.SessionKey is null || !timers.TryPostpone(member.SessionKey, member.SessionTimeoutMs))
        {
            member.SessionKey = SessionKey(group.Id, member.Id);
            StartSessionTimer(group, member.Id, member.SessionTimeoutMs);
        }
    }

    /// <summary>Expires the member unless it sends a request within <paramref name="timeoutMs"/>.</summary>
    public void StartSessionTimer(ClassicGroup group, string memberId, int timeoutMs) =>
        timers.Set(SessionKey(group.Id, memberId), timeoutMs, () => Expire(group, memberId));

    /// <summary>Removes a member and fails its parked requests.</summary>
    /// <returns>The cause of the rebalance that follows.</returns>
    public RebalanceCause Remove(ClassicGroup group, ClassicMember member)
    {
        timers.Cancel(SessionKey(group.Id, member.Id));
        RespondToJoin(member, ClassicResponses.JoinError(ErrorCode.UnknownMemberId, member.Id));
        RespondToSync(member, ClassicResponses.SyncError(ErrorCode.UnknownMemberId));
        group.Remove(member.Id);
        return events.Removed(group, member.Facts);
    }

    public void CancelSessionTimer(ClassicGroup group, string memberId) =>
        timers.Cancel(SessionKey(group.Id, memberId));

    public static void RespondToJoin(ClassicMember member, JoinGroupResponse response)
    {
        DeferredResponse<JoinGroupResponse>? deferred = member.Join;
        member.Join = null;
        deferred?.Set(response);
    }

    public static void RespondToSync(ClassicMember member, SyncGroupResponse response)
    {
        DeferredResponse<SyncGroupResponse>? deferred = member.Sync;
        member.Sync = null;
        deferred?.Set(response);
    }

    /// <summary>Starts or advances a rebalance after members were removed.</summary>
    public CoordinatorDecision AfterRemoval(ClassicGroup group, RebalanceCause cause) => group.State switch
    {
        ClassicState.Stable or ClassicState.CompletingRebalance => Prepare(group, cause),
        ClassicState.PreparingRebalance => TryComplete(group),
        _ => CoordinatorDecision.Nothing,
    };

    public CoordinatorDecision Prepare(ClassicGroup group, RebalanceCause cause)
    {
        if (group.State == ClassicState.CompletingRebalance)
        {
            ClearAssignments(group, ErrorCode.RebalanceInProgress);
        }

        timers.Cancel(SyncKey(group.Id));
        events.Begin(group, cause);
        bool isFirst = group.IsEmpty;
        group.TransitionTo(ClassicState.PreparingRebalance, services.WallClockMs);
        if (!isFirst)
        {
            return CompleteOrWait(group);
        }

        int delay = services.Options.InitialRebalanceDelayMs;
        group.HasNewMembers = false;
        ScheduleInitialDelay(group, delay, Math.Max(group.RebalanceTimeoutMs - delay, 0));
        return CoordinatorDecision.Nothing;
    }

    /// <summary>Clears the assignments and fails parked syncs, after a failed write or when a new rebalance
    /// starts.</summary>
    public static void ClearAssignments(ClassicGroup group, ErrorCode error)
    {
        foreach (ClassicMember member in group.Members)
        {
            member.Assignment = default;
            RespondToSync(member, ClassicResponses.SyncError(error));
        }
    }

    /// <summary>Makes the group stable once the leader's assignments are committed.</summary>
    public void Assigned(
        ClassicGroup group, int generation, IReadOnlyDictionary<string, ReadOnlyMemory<byte>> assignments)
    {
        if (group.State != ClassicState.CompletingRebalance || group.Generation != generation)
        {
            return;
        }

        group.TransitionTo(ClassicState.Stable, services.WallClockMs);
        events.End(group);
        foreach (ClassicMember member in group.Members)
        {
            member.Assignment = assignments.GetValueOrDefault(member.Id);
            if (member.Sync is not null)
            {
                RenewSession(group, member);
                RespondToSync(member, ClassicResponses.Synced(group, member));
            }
        }
    }

    /// <summary>Starts a new rebalance after the assignments could not be written.</summary>
    public void AssignmentFailed(ClassicGroup group, int generation, ErrorCode error)
    {
        if (group.State == ClassicState.CompletingRebalance && group.Generation == generation)
        {
            ClearAssignments(group, error);
            timers.Set(RetryKey(group.Id), 0, () =>
                group.State == ClassicState.CompletingRebalance && group.Generation == generation
                    ? Prepare(group, RebalanceCause.Coordinator)
                    : CoordinatorDecision.Nothing);
        }
    }

    /// <summary>Records a member's SyncGroup. The other members must sync within the rebalance timeout.</summary>
    public void Synced(ClassicGroup group, ClassicMember member)
    {
        group.RemovePendingSync(member.Id);
        if (group.HaveAllSynced)
        {
            timers.Cancel(SyncKey(group.Id));
        }
    }

    /// <summary>Starts the session timers of a loaded group.</summary>
    public void Resume(ClassicGroup group)
    {
        foreach (ClassicMember member in group.Members)
        {
            RenewSession(group, member);
        }

        if (group.Count > services.Options.MaxSize || group is { Count: > 0, LeaderId: null })
        {
            // The group is larger than a lowered group.max.size allows, or was converted from a consumer group and has
            // no leader. Both need a rebalance. For a group that is too large, the rebalance lets the members commit
            // their offsets before some of them are removed.
            timers.Set(RetryKey(group.Id), 0, () => group.State == ClassicState.Stable
                ? Prepare(group, RebalanceCause.Coordinator)
                : CoordinatorDecision.Nothing);
        }
    }

    private static string SessionKey(string groupId, string memberId) => $"session {groupId} {memberId}";

    private static string JoinKey(string groupId) => $"join {groupId}";

    private static string RetryKey(string groupId) => $"retry {groupId}";

    private static string SyncKey(string groupId) => $"sync {groupId}";

    private void ScheduleInitialDelay(ClassicGroup group, int delayMs, int remainingMs) =>
        timers.Set(JoinKey(group.Id), delayMs, () =>
        {
            if (!group.HasNewMembers || remainingMs == 0)
            {
                return CompleteJoin(group);
            }

            group.HasNewMembers = false;
            int next = Math.Min(services.Options.InitialRebalanceDelayMs, remainingMs);
            ScheduleInitialDelay(group, next, Math.Max(remainingMs - delayMs, 0));
            return CoordinatorDecision.Nothing;
        });

    private CoordinatorDecision CompleteOrWait(ClassicGroup group)
    {
        if (group.HaveAllJoined)
        {
            return CompleteJoin(group);
        }

        timers.Set(JoinKey(group.Id), group.RebalanceTimeoutMs, () => CompleteJoin(group));
        return CoordinatorDecision.Nothing;
    }

    /// <summary>Starts the next generation with the members that joined and all static members.</summary>
    private CoordinatorDecision CompleteJoin(ClassicGroup group)
    {
        timers.Cancel(JoinKey(group.Id));
        if (group.State != ClassicState.PreparingRebalance)
        {
            return CoordinatorDecision.Nothing;
        }

        foreach (ClassicMember absent in
            group.Members.Where(member => !member.IsAwaitingJoin && member.InstanceId is null).ToArray())
        {
            events.ExpectLate();
            Remove(group, absent);
        }

        if (group.Count > 0 && !group.TryElectJoinedLeader())
        {
            timers.Set(JoinKey(group.Id), group.RebalanceTimeoutMs, () => CompleteJoin(group));
            return CoordinatorDecision.Nothing;
        }

        group.NextGeneration(services.WallClockMs);
        events.Progressed(group, null);
        if (group.IsEmpty)
        {
            events.End(group);
            return new CoordinatorDecision([group.Record()]) { IsReplayed = false };
        }

        foreach (ClassicMember member in group.Members)
        {
            RespondToJoin(member, ClassicResponses.Joined(group, member));
            member.IsNew = false;
            RenewSession(group, member);
            group.AddPendingSync(member.Id);
        }

        int generation = group.Generation;
        timers.Set(SyncKey(group.Id), group.RebalanceTimeoutMs, () => ExpireSync(group, generation));
        return CoordinatorDecision.Nothing;
    }

    private CoordinatorDecision ExpireSync(ClassicGroup group, int generation)
    {
        if (group.Generation != generation || group.HaveAllSynced
            || group.State is not (ClassicState.CompletingRebalance or ClassicState.Stable))
        {
            return CoordinatorDecision.Nothing;
        }

        events.ExpectLate();
        List<RebalanceCause> removals = [];
        foreach (string memberId in group.PendingSync.ToArray())
        {
            if (group.Member(memberId) is { } member)
            {
                removals.Add(Remove(group, member));
            }
        }

        return Prepare(group, removals.FirstOrDefault(RebalanceCause.Coordinator));
    }

    private CoordinatorDecision Expire(ClassicGroup group, string memberId)
    {
        if (group.State == ClassicState.Dead)
        {
            return CoordinatorDecision.Nothing;
        }

        if (group.RemovePending(memberId))
        {
            return TryComplete(group);
        }

        if (group.Member(memberId) is not { } member
            || (!member.IsNew && (member.IsAwaitingJoin || member.Sync is not null)))
        {
            return CoordinatorDecision.Nothing;
        }

        RebalanceCause cause = Remove(group, member);
        return AfterRemoval(group, cause);
    }
}
