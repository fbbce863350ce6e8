using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Handles JoinGroup, SyncGroup, Heartbeat and LeaveGroup of classic members in a consumer group (the online
/// migration of KIP-848).</summary>
/// <remarks>While an application is upgraded one instance at a time, its group has members of both protocols. The
/// coordinator assigns for all of them, and translates for the old ones. When such a member has a step of its
/// <see cref="Reconciliation"/> to take, its Heartbeat gets REBALANCE_IN_PROGRESS. Its JoinGroup takes the step, and
/// its SyncGroup returns the partitions. Its member epoch serves as the generation.</remarks>
internal sealed class ClassicMemberRequests(
    GroupServices services, ConsumerEpochs epochs, ConsumerTimers timers, ConsumerRemovals removals)
{
    private const short MemberIdRequiredVersion = 4;

    public CoordinatorDecision Join(
        ConsumerGroup group, JoinGroupRequest request, GroupClient client, DeferredResponse<JoinGroupResponse> deferred)
    {
        bool isUnknown = request.MemberId.Length == 0;
        string memberId = isUnknown ? services.Random.NextUuid().ToString() : request.MemberId;
        IReadOnlyList<ClassicProtocol> protocols = ClassicProtocol.From(request);
        ErrorCode error = CheckJoin(group, memberId, request, protocols);
        if (error == ErrorCode.None && isUnknown && request.GroupInstanceId is null
            && client.Version >= MemberIdRequiredVersion)
        {
            return deferred.AfterPendingWrites(ClassicResponses.JoinError(ErrorCode.MemberIdRequired, memberId));
        }

        ConsumerDraft draft = new(group);
        ConsumerMember? before = null;
        ConsumerMember? known = null;
        if (error == ErrorCode.None)
        {
            GroupError? rejection = !isUnknown && request.GroupInstanceId is not null
                ? ConsumerMembers.Resolve(group, memberId, request.GroupInstanceId, out before)
                : ConsumerMembers.Join(
                    draft, memberId, request.GroupInstanceId, isClassic: true, out before, out known);
            known ??= before;
            error = rejection?.Error ?? ErrorCode.None;
        }

        ConsumerProtocolSubscription? subscription =
            protocols.Count > 0 ? ConsumerAssignments.Subscription(protocols[0].Metadata) : null;
        if (error == ErrorCode.None && subscription is null)
        {
            error = ErrorCode.InconsistentGroupProtocol;
        }

        return error == ErrorCode.None
            ? Join(
                group, draft, before, Update(known!, request, client, protocols, subscription!), subscription!,
                deferred)
            : deferred.AfterPendingWrites(ClassicResponses.JoinError(error));
    }

    public CoordinatorDecision Sync(
        ConsumerGroup group, SyncGroupRequest request, DeferredResponse<SyncGroupResponse> deferred)
    {
        ErrorCode error = Find(
            group, request.MemberId, request.GroupInstanceId, request.GenerationId, out ConsumerMember? member);
        if (error == ErrorCode.None && ((request.ProtocolType is { } type && type != group.ProtocolTypeName)
            || (request.ProtocolName is { } name && name != member!.Classic!.Protocols[0].Name)))
        {
            error = ErrorCode.InconsistentGroupProtocol;
        }

        if (error == ErrorCode.None && group.TargetEpoch > member!.Epoch
            && member.State != MemberState.UnrevokedPartitions)
        {
            timers.ExpectJoin(group.Id, member);
            error = ErrorCode.RebalanceInProgress;
        }

        if (error != ErrorCode.None)
        {
            return deferred.AfterPendingWrites(ClassicResponses.SyncError(error));
        }

        SyncGroupResponse response = new()
        {
            ProtocolType = request.ProtocolType,
            ProtocolName = request.ProtocolName,
            Assignment = ConsumerAssignments.Encode(
                member!.Assigned, member.Classic!.Protocols[0].Metadata, services.Image().Topics),
        };
        return new CoordinatorDecision([])
        {
            Committed = () =>
            {
                timers.Synced(group.Id, member);
                deferred.Set(response);
            },
        };
    }

    /// <summary>Makes the member rejoin when a reconciliation step is due. Also computes new targets, because the group
    /// may have only classic members.</summary>
    public CoordinatorDecision Heartbeat(
        ConsumerGroup group, HeartbeatRequest request, DeferredResponse<HeartbeatResponse> deferred)
    {
        ErrorCode error = Find(
            group, request.MemberId, request.GroupInstanceId, request.GenerationId, out ConsumerMember? member);
        if (error != ErrorCode.None)
        {
            return deferred.AfterPendingWrites(new HeartbeatResponse { ErrorCode = error });
        }

        timers.RenewSession(group.Id, member!);
        ConsumerDraft draft = new(group);
        epochs.Refresh(draft, isChanged: false);
        epochs.Retarget(draft);
        bool isStepDue = member!.Epoch < draft.Group.TargetEpoch
            || member.State == MemberState.UnrevokedPartitions
            || (member.State == MemberState.UnreleasedPartitions && !draft.Group.IsWaitingForOthers(member));
        if (isStepDue)
        {
            timers.ExpectJoin(group.Id, member);
        }

        return deferred.After(draft.Records, new HeartbeatResponse
        {
            ErrorCode = isStepDue ? ErrorCode.RebalanceInProgress : ErrorCode.None,
        });
    }

    /// <summary>Removes members of either protocol.</summary>
    public CoordinatorDecision Leave(
        ConsumerGroup group, LeaveGroupRequest request, DeferredResponse<LeaveGroupResponse> deferred)
    {
        LeaveGroupResponse response = new();
        List<ConsumerMember> leaving = [];
        foreach (LeaveGroupRequest.MemberIdentity identity in request.Members)
        {
            // An admin tool removes a static member by its instance id alone, and leaves the member id empty.
            string memberId = identity.MemberId.Length == 0 && identity.GroupInstanceId is not null
                ? group.StaticMemberId(identity.GroupInstanceId) ?? ""
                : identity.MemberId;
            GroupError? rejection = ConsumerMembers.Resolve(
                group, memberId, identity.GroupInstanceId, out ConsumerMember? member);
            response.Members.Add(new LeaveGroupResponse.MemberResponse
            {
                MemberId = identity.MemberId,
                GroupInstanceId = identity.GroupInstanceId,
                ErrorCode = rejection?.Error ?? ErrorCode.None,
            });
            if (member is not null && !leaving.Contains(member))
            {
                leaving.Add(member);
            }
        }

        return removals.Remove(group, leaving, () => deferred.Set(response));
    }

    private static ErrorCode Find(
        ConsumerGroup group, string memberId, string? instanceId, int generation, out ConsumerMember? member)
    {
        if (ConsumerMembers.Resolve(group, memberId, instanceId, out member) is { } rejection)
        {
            return rejection.Error;
        }

        ErrorCode byGeneration = generation == member!.Epoch ? ErrorCode.None : ErrorCode.IllegalGeneration;
        return member.IsClassic ? byGeneration : ErrorCode.UnknownMemberId;
    }

    private ErrorCode CheckJoin(
        ConsumerGroup group, string memberId, JoinGroupRequest request, IReadOnlyList<ClassicProtocol> protocols)
    {
        if (services.Options.Migration == MigrationPolicy.Disabled)
        {
            return ErrorCode.InconsistentGroupProtocol;
        }

        if (ConsumerMembers.CheckCapacity(
            group, memberId, request.GroupInstanceId, services.Options.ConsumerMaxSize) is { } full)
        {
            return full.Error;
        }

        return group.SupportsClassic(request.ProtocolType, protocols)
            ? ErrorCode.None
            : ErrorCode.InconsistentGroupProtocol;
    }

    private CoordinatorDecision Join(
        ConsumerGroup group, ConsumerDraft draft, ConsumerMember? before, ConsumerMember updated,
        ConsumerProtocolSubscription subscription, DeferredResponse<JoinGroupResponse> deferred)
    {
        bool isDowngrade = before is not null && before.InstanceId is not null
            && GroupConversion.MayDowngrade(group, before, services.Options);
        if (before is null || !updated.HasSameMetadata(before))
        {
            draft.Add(ConsumerRecords.Member(group.Id, updated));
        }

        bool isSubscriptionNew = updated.ChangesSubscription(before);
        epochs.Refresh(draft, isSubscriptionNew);
        if (!isDowngrade)
        {
            epochs.Retarget(draft);
        }

        bool isStale = draft.Group.TargetEpoch < draft.Group.Epoch;
        ConsumerMember current = draft.Group.Members[updated.Id];
        ConsumerMember next = isDowngrade && isStale ? current : epochs.Reconcile(
            draft, current, Owned(subscription), before is not null && isSubscriptionNew);
        if (before is null || before.Id != next.Id || !next.HasSameAssignment(current))
        {
            draft.Add(ConsumerRecords.Current(group.Id, next));
        }

        JoinGroupResponse response = new()
        {
            MemberId = next.Id,
            GenerationId = next.Epoch,
            ProtocolType = group.ProtocolTypeName,
            ProtocolName = next.Classic!.Protocols[0].Name,
        };
        return isDowngrade
            ? removals.Downgrade(draft, [], () => deferred.Set(response))
            : new CoordinatorDecision(draft.Records)
            {
                Appended = () => UpdateTimers(group.Id, before, next),
                Committed = () => deferred.Set(response),
            };
    }

    private void UpdateTimers(string groupId, ConsumerMember? before, ConsumerMember next)
    {
        if (before is not null && (before.Id != next.Id || !before.IsClassic))
        {
            timers.Cancel(groupId, before.Id);
        }

        timers.Joined(groupId, next);
    }

    private ImmutableSortedSet<TopicIdPartition> Owned(ConsumerProtocolSubscription subscription) =>
        ConsumerAssignments.Partitions(
            subscription.OwnedPartitions.Select(topic => (topic.Topic, topic.Partitions.AsEnumerable())),
            services.Image().Topics);

    private static ConsumerMember Update(
        ConsumerMember member, JoinGroupRequest request, GroupClient client, IReadOnlyList<ClassicProtocol> protocols,
        ConsumerProtocolSubscription subscription) => member with
        {
            InstanceId = request.GroupInstanceId ?? member.InstanceId,
            RackId = string.IsNullOrEmpty(subscription.RackId) ? member.RackId : subscription.RackId,
            RebalanceTimeoutMs = (client.Version, request.RebalanceTimeoutMs) switch
            {
                (0, _) => request.SessionTimeoutMs,
                (_, -1) => member.RebalanceTimeoutMs,
                _ => request.RebalanceTimeoutMs,
            },
            Topics = subscription.Topics.ToImmutableSortedSet(StringComparer.Ordinal),
            Regex = "",
            ClientId = client.Id,
            ClientHost = client.Host,
            Classic = new ClassicMemberInfo(request.SessionTimeoutMs, protocols),
        };
}
