using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>The session, rebalance, join and sync timers that fence consumer group members.</summary>
/// <param name="fence">Removes a member, given the group id, the member id, and true if it is late for a rebalance.
/// </param>
internal sealed class ConsumerTimers(
    GroupServices services, ShardTimers timers, Func<string, string, bool, CoordinatorDecision> fence)
{
    private const string SessionTimeout = "consumer.session.timeout.ms";

    /// <summary>Restarts the member's session timer.</summary>
    public void RenewSession(string groupId, ConsumerMember member) => FenceAfter(
        SessionKey(groupId, member.Id), groupId, member.Id,
        member.Classic?.SessionTimeoutMs ?? services.Configs.Int(groupId, SessionTimeout), isLate: false);

    /// <summary>Starts the rebalance timer if a non-classic member must revoke partitions, otherwise cancels
    /// it.</summary>
    public void Reconciling(string groupId, ConsumerMember member)
    {
        string key = RebalanceKey(groupId, member.Id);
        if (member is { State: MemberState.UnrevokedPartitions, IsClassic: false })
        {
            FenceAfter(key, groupId, member.Id, member.RebalanceTimeoutMs);
        }
        else
        {
            timers.Cancel(key);
        }
    }

    /// <summary>Starts the timer within which a classic member must rejoin.</summary>
    public void ExpectJoin(string groupId, ConsumerMember member)
    {
        string key = JoinKey(groupId, member.Id);
        if (!timers.IsSet(key))
        {
            FenceAfter(key, groupId, member.Id, member.RebalanceTimeoutMs);
        }
    }

    /// <summary>Starts the timer within which a joined classic member must send SyncGroup.</summary>
    public void Joined(string groupId, ConsumerMember member)
    {
        timers.Cancel(JoinKey(groupId, member.Id));
        RenewSession(groupId, member);
        FenceAfter(SyncKey(groupId, member.Id), groupId, member.Id, member.RebalanceTimeoutMs);
    }

    public void Synced(string groupId, ConsumerMember member)
    {
        timers.Cancel(SyncKey(groupId, member.Id));
        RenewSession(groupId, member);
    }

    public void Cancel(string groupId, string memberId)
    {
        timers.Cancel(SessionKey(groupId, memberId));
        timers.Cancel(RebalanceKey(groupId, memberId));
        timers.Cancel(JoinKey(groupId, memberId));
        timers.Cancel(SyncKey(groupId, memberId));
    }

    private static string SessionKey(string groupId, string memberId) => $"consumer session {groupId} {memberId}";

    private static string RebalanceKey(string groupId, string memberId) => $"consumer rebalance {groupId} {memberId}";

    private static string JoinKey(string groupId, string memberId) => $"consumer join {groupId} {memberId}";

    private static string SyncKey(string groupId, string memberId) => $"consumer sync {groupId} {memberId}";

    private void FenceAfter(string key, string groupId, string memberId, int timeoutMs, bool isLate = true) =>
        timers.Set(key, timeoutMs, () => fence(groupId, memberId, isLate), retryOnFailure: true);
}
