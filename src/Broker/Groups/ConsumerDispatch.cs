using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups;

/// <summary>Routes consumer heartbeats to their group. Creates the group or upgrades a classic group if
/// needed.</summary>
internal sealed class ConsumerDispatch(
    GroupServices services, ConsumerHeartbeats heartbeats, ConsumerTimers timers, GroupEvents events)
{
    /// <param name="request">A request that passed <see cref="HeartbeatChecks"/>.</param>
    public CoordinatorDecision Heartbeat(
        Group? found, ConsumerGroupHeartbeatRequest request, GroupClient client,
        DeferredResponse<ConsumerGroupHeartbeatResponse> deferred)
    {
        if (request.MemberId.Length == 0)
        {
            request.MemberId = services.Random.NextUuid().ToString();
        }

        bool joins = request.MemberEpoch == 0;
        return found switch
        {
            ConsumerGroup group when request.MemberEpoch < 0 => heartbeats.Leave(group, request, deferred),
            ConsumerGroup group => heartbeats.Heartbeat(new ConsumerDraft(group), request, client, deferred),
            null when joins => heartbeats.Heartbeat(
                new ConsumerDraft(new ConsumerGroup(request.GroupId)), request, client, deferred),
            ClassicGroup { IsEmpty: true } empty when joins => heartbeats.Heartbeat(
                new ConsumerDraft(new ConsumerGroup(request.GroupId), empty.Tombstones()), request, client,
                deferred),
            ClassicGroup classic when joins => Upgrade(classic, request, client, deferred),
            _ => Reject(deferred, found is null
                ? $"Consumer group {request.GroupId} not found."
                : $"Group {request.GroupId} is not a consumer group."),
        };
    }

    /// <summary>Upgrades a non-empty classic group when its first consumer-protocol member joins.</summary>
    private CoordinatorDecision Upgrade(
        ClassicGroup classic, ConsumerGroupHeartbeatRequest request, GroupClient client,
        DeferredResponse<ConsumerGroupHeartbeatResponse> deferred)
    {
        if (GroupConversion.CheckUpgrade(classic, services.Options) is { } reason)
        {
            return Reject(deferred, reason);
        }

        if (GroupConversion.Upgrade(
            classic, services.Image(), services.Hashes, out IReadOnlyList<CoordinatorRecord> records,
            out string? error)
            is not { } upgraded)
        {
            return Reject(deferred, error!);
        }

        events.ExpectConversion();
        CoordinatorDecision decision = heartbeats.Heartbeat(
            new ConsumerDraft(upgraded, before: records), request, client, deferred);
        return decision.HasWrites
            ? decision with { Appended = () => OnUpgraded(classic, upgraded, decision.Appended) }
            : decision;
    }

    /// <summary>Continues the classic members' sessions and fails their parked requests so that they rejoin.</summary>
    private void OnUpgraded(ClassicGroup classic, ConsumerGroup upgraded, Action? next)
    {
        foreach (ClassicMember member in classic.Members)
        {
            ClassicRebalances.RespondToJoin(
                member, ClassicResponses.JoinError(ErrorCode.RebalanceInProgress, member.Id));
            ClassicRebalances.RespondToSync(member, ClassicResponses.SyncError(ErrorCode.RebalanceInProgress));
        }

        foreach (ConsumerMember member in upgraded.Members.Values)
        {
            timers.RenewSession(upgraded.Id, member);
        }

        next?.Invoke();
    }

    private static CoordinatorDecision Reject(
        DeferredResponse<ConsumerGroupHeartbeatResponse> deferred, string message) =>
        deferred.AfterPendingWrites(new ConsumerGroupHeartbeatResponse
        {
            ErrorCode = ErrorCode.GroupIdNotFound,
            ErrorMessage = message,
        });
}
