using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Handles ConsumerGroupHeartbeat, including joins and leaves (KIP-848).</summary>
/// <remarks>
/// <para>In this protocol the coordinator assigns, and no rebalance stops the whole group. Say member A reads the
/// partitions 0 to 3 in epoch 5, and B joins. The group epoch becomes 6, and the assignor computes a target for it: A
/// keeps 0 and 1, and B gets 2 and 3. A's next heartbeat tells it to revoke 2 and 3. When A reports that it has, A
/// moves to epoch 6, and B's next heartbeat brings it these partitions. A reads 0 and 1 all the time.</para>
/// <para>The rule: a member gets a partition only after its previous owner has released it, or was removed.</para>
/// <para>Each heartbeat finds its member, takes the steps of <see cref="ConsumerEpochs"/> on a
/// <see cref="ConsumerDraft"/>, and writes the resulting records as one batch. See "Classic and consumer groups" in
/// docs/internals/groups.md.</para>
/// </remarks>
internal sealed class ConsumerHeartbeats(
    GroupServices services, ConsumerEpochs epochs, ConsumerTimers timers, ConsumerRemovals removals)
{
    private const string HeartbeatInterval = "consumer.heartbeat.interval.ms";

    public CoordinatorDecision Leave(
        ConsumerGroup group, ConsumerGroupHeartbeatRequest request,
        DeferredResponse<ConsumerGroupHeartbeatResponse> deferred)
    {
        if (ConsumerMembers.Resolve(group, request.MemberId, request.InstanceId, out ConsumerMember? member)
            is { } rejection)
        {
            return Reject(deferred, rejection);
        }

        ConsumerGroupHeartbeatResponse response =
            new() { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch };
        if (request.MemberEpoch == ConsumerMember.LeftEpoch)
        {
            return deferred.After([ConsumerRecords.Current(group.Id, member!.AsTemporarilyLeft())], response);
        }

        return removals.Remove(group, [member!], () => deferred.Set(response));
    }

    public CoordinatorDecision Heartbeat(
        ConsumerDraft draft, ConsumerGroupHeartbeatRequest request, GroupClient client,
        DeferredResponse<ConsumerGroupHeartbeatResponse> deferred)
    {
        ConsumerMember? before = null;
        ConsumerMember? known = null;
        GroupError? rejection = ConsumerMembers.CheckCapacity(
            draft.Group, request.MemberId, request.InstanceId, services.Options.ConsumerMaxSize);
        if (request.MemberEpoch == 0)
        {
            rejection ??= ConsumerMembers.Join(
                draft, request.MemberId, request.InstanceId, isClassic: false, out before, out known);
        }
        else
        {
            rejection ??= ConsumerMembers.Resolve(draft.Group, request, out before);
            known = before;
        }

        if (rejection is not null)
        {
            return Reject(deferred, rejection);
        }

        // A joining member sends its whole subscription. So clear the stored one, or a static member would inherit the
        // topics or the regular expression of its former process.
        known = request.MemberEpoch == 0 ? known! with { Topics = known.Topics.Clear(), Regex = "" } : known!;
        ConsumerMember updated = Update(known, request, client);
        if (CheckRegex(draft.Group, before, updated) is { } invalid)
        {
            return Reject(deferred, invalid);
        }

        return ApplyHeartbeat(draft, request, before, updated, client, deferred);
    }

    private static CoordinatorDecision Reject(
        DeferredResponse<ConsumerGroupHeartbeatResponse> deferred, GroupError rejection) =>
        deferred.AfterPendingWrites(
            new ConsumerGroupHeartbeatResponse { ErrorCode = rejection.Error, ErrorMessage = rejection.Message });

    private CoordinatorDecision ApplyHeartbeat(
        ConsumerDraft draft, ConsumerGroupHeartbeatRequest request, ConsumerMember? before, ConsumerMember updated,
        GroupClient client, DeferredResponse<ConsumerGroupHeartbeatResponse> deferred)
    {
        string groupId = draft.Group.Id;
        string? newVote = before?.ServerAssignor != updated.ServerAssignor ? updated.ServerAssignor : null;
        string assignor = newVote is null ? "" : draft.Group.Assignor(epochs.DefaultAssignor);
        if (before is null || !updated.HasSameMetadata(before))
        {
            draft.Add(ConsumerRecords.Member(groupId, updated));
        }

        bool isSubscriptionNew = updated.ChangesSubscription(before);
        bool isAssignorNew =
            newVote is not null && draft.Group.Assignor(epochs.DefaultAssignor, newVote) != assignor;
        bool areTopicsNew = client.MayDescribe is { } filter && epochs.ResolveAs(draft, updated, filter);
        epochs.Refresh(draft, isSubscriptionNew || isAssignorNew || areTopicsNew);
        epochs.Retarget(draft, newVote);
        ConsumerMember current = draft.Group.Members[updated.Id];
        ConsumerMember next = epochs.Reconcile(
            draft, current, ConsumerMembers.Owned(request), before is not null && isSubscriptionNew);
        bool isMoved = before is null || !next.HasSameAssignment(current) || before.Id != next.Id;
        if (isMoved)
        {
            draft.Add(ConsumerRecords.Current(groupId, next));
        }

        ConsumerGroupHeartbeatResponse response = BuildResponse(groupId, request, before, next);
        return new CoordinatorDecision(draft.Records)
        {
            Appended = () => UpdateTimers(groupId, before, next, isMoved),
            Committed = () => deferred.Set(response),
        };
    }

    private void UpdateTimers(string groupId, ConsumerMember? before, ConsumerMember next, bool isMoved)
    {
        if (before is not null && before.Id != next.Id)
        {
            timers.Cancel(groupId, before.Id);
        }

        timers.RenewSession(groupId, next);
        if (isMoved)
        {
            timers.Reconciling(groupId, next);
        }
    }

    private ConsumerGroupHeartbeatResponse BuildResponse(
        string groupId, ConsumerGroupHeartbeatRequest request, ConsumerMember? before, ConsumerMember next)
    {
        ConsumerGroupHeartbeatResponse response = new()
        {
            MemberId = next.Id,
            MemberEpoch = next.Epoch,
            HeartbeatIntervalMs = services.Configs.Int(groupId, HeartbeatInterval),
        };
        bool isFull = request.MemberEpoch == 0
            || (request.RebalanceTimeoutMs != -1 && request.TopicPartitions is not null
                && (request.SubscribedTopicNames is not null || request.SubscribedTopicRegex is not null));
        if (isFull || before is null || !before.Assigned.SetEquals(next.Assigned))
        {
            response.Assignment = new ConsumerGroupHeartbeatResponse.AssignmentValue
            {
                TopicPartitions = [.. next.Assigned.GroupBy(partition => partition.TopicId).Select(
                    topic => new ConsumerGroupHeartbeatResponse.TopicPartitions
                    {
                        TopicId = topic.Key,
                        Partitions = [.. topic.Select(partition => partition.Partition)],
                    })],
            };
        }

        return response;
    }

    /// <summary>Validates a regular expression that is new to the group.</summary>
    private static GroupError? CheckRegex(ConsumerGroup group, ConsumerMember? before, ConsumerMember updated) =>
        updated.Regex.Length > 0 && updated.Regex != before?.Regex && !group.Regexes.ContainsKey(updated.Regex)
        && TopicSubscriptions.CheckRegex(updated.Regex) is { } reason
            ? new GroupError(
                ErrorCode.InvalidRegularExpression,
                $"SubscribedTopicRegex `{updated.Regex}` is not a valid regular expression: {reason}.")
            : null;

    private static ConsumerMember Update(
        ConsumerMember member, ConsumerGroupHeartbeatRequest request, GroupClient client) => member with
        {
            InstanceId = request.InstanceId ?? member.InstanceId,
            RackId = request.RackId ?? member.RackId,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs == -1
                ? member.RebalanceTimeoutMs
                : request.RebalanceTimeoutMs,
            ServerAssignor = request.ServerAssignor ?? member.ServerAssignor,
            Topics = request.SubscribedTopicNames?.ToImmutableSortedSet(StringComparer.Ordinal) ?? member.Topics,
            Regex = request.SubscribedTopicRegex ?? member.Regex,
            ClientId = client.Id,
            ClientHost = client.Host,
            Classic = null,
        };
}
