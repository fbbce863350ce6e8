using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>Handles StreamsGroupHeartbeat: membership, assignment and reconciliation (KIP-1071).</summary>
/// <remarks>
/// <para>The members are the threads of a Kafka Streams application, and they get tasks in place of partitions. The
/// first member sends the application's <see cref="StreamsTopology"/>. If one of its subtopologies reads two topics
/// with four partitions each, it has four tasks, and task 2 reads partition 2 of both topics.</para>
/// <para>One member runs a task as active. Members in other processes can keep a copy of its state, as a standby task,
/// or as a warm-up task before they take it over. The steps are those of <c>ConsumerHeartbeats</c>, and so is the rule:
/// a member gets an active task only after its previous owner has released it. No task is assigned until all topics of
/// the topology exist. See "Streams groups" in docs/internals/groups.md.</para>
/// </remarks>
internal sealed class StreamsHeartbeats(
    GroupServices services, ShardTimers timers, Func<string, StreamsGroup?> find, GroupEvents events)
{
    /// <summary>The connection on which each member last received its tasks. A reconnect or coordinator change can lose
    /// that response, so the tasks are sent again. Kafka does not resend them, which can leave tasks idle.</summary>
    private readonly Dictionary<(string Group, string Member), long> _tasksSentOn = [];

    /// <param name="group">For the first member, a new group that the shard does not contain yet.</param>
    public CoordinatorDecision Heartbeat(
        StreamsGroup group, StreamsGroupHeartbeatRequest request, GroupClient client,
        DeferredResponse<StreamsHeartbeatResult> deferred)
    {
        if (Begin(group, request, client, out StreamsHeartbeatContext? context) is { } unknown)
        {
            return Reject(deferred, unknown);
        }

        if (ResolveTopology(context!) is { } unfit)
        {
            return Reject(deferred, unfit);
        }

        StreamsGroupOptions options = new(services.Configs, group.Id);
        ImmutableSortedDictionary<string, string> configs = options.ForAssignment();
        context!.IsNewEpoch |= !configs.SequenceEqual(group.AssignmentConfigs);
        int epoch = group.Epoch;
        if (context.IsNewEpoch)
        {
            epoch++;
            context.Records.Add(
                StreamsRecords.Epoch(group, epoch, context.Hash, context.ValidatedTopologyEpoch, configs));
        }

        DelayFirstAssignment(group, options);
        (int targetEpoch, TaskAssignment target) = Target(context, epoch, options, configs);
        StreamsMember? next = TaskReconciliation.Next(
            context.Member, StreamsMembers.Owned(request), target, targetEpoch, group.Holders);
        if (next is null)
        {
            return Reject(deferred, new GroupError(
                ErrorCode.FencedMemberEpoch,
                "The streams group member is in a unknown state. The member must abandon all its tasks and rejoin."));
        }

        if (!next.HasSameAssignment(context.Member))
        {
            context.Records.Add(StreamsRecords.Current(group.Id, next));
            ExpectRevocation(group.Id, next);
        }

        ExpectHeartbeat(group.Id, next.Id, options);
        if (request.ShutdownApplication)
        {
            group.Soft.RequestShutdown(request.MemberId);
        }

        context.SendsTasks = context.IsJoining || !context.Before.Assigned.Equals(next.Assigned)
            || _tasksSentOn.GetValueOrDefault((group.Id, next.Id), -1) != client.Connection;
        StreamsResponses responses = new(group, isKnown: find(group.Id) == group, options, services.Image().Topics);
        CoordinatorDecision decision = deferred.After(context.Records, new StreamsHeartbeatResult(
            responses.Of(context, next, client.Version), context.Topology!.MissingTopics)) with
        {
            Appended = context.Replaced is { } replaced && replaced.Id != next.Id
                ? () => Forget(group.Id, replaced.Id)
                : null,
        };
        return context.SendsTasks ? MarkSentOnCommit(decision, group.Id, next.Id, client.Connection) : decision;
    }

    public CoordinatorDecision Leave(
        StreamsGroup group, StreamsGroupHeartbeatRequest request, DeferredResponse<StreamsHeartbeatResult> deferred)
    {
        if (request.ShutdownApplication)
        {
            group.Soft.RequestShutdown(request.MemberId);
        }

        if (StreamsMembers.FindKnown(group, request, out StreamsMember? member) is { } rejection)
        {
            return Reject(deferred, rejection);
        }

        StreamsHeartbeatResult result = new(
            new StreamsGroupHeartbeatResponse { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch }, []);
        if (request.MemberEpoch != StreamsMember.LeftEpoch)
        {
            return deferred.After(StreamsMembers.Removal(group, member!), result) with
            {
                Appended = () => Forget(group.Id, member!.Id),
            };
        }

        StreamsMember away = member! with
        {
            Epoch = StreamsMember.LeftEpoch,
            PendingRevocation = HeldTasks.Empty,
            Assigned = member.Assigned.WithoutEpochs(),
        };
        return deferred.After([StreamsRecords.Current(group.Id, away)], result);
    }

    /// <summary>Starts the session and rebalance timers of a loaded group.</summary>
    public void Resume(StreamsGroup group)
    {
        StreamsGroupOptions options = new(services.Configs, group.Id);
        foreach (StreamsMember member in group.Members.Values)
        {
            ExpectHeartbeat(group.Id, member.Id, options);
            if (member.State == StreamsMemberState.UnrevokedTasks)
            {
                ExpectRevocation(group.Id, member);
            }
        }
    }

    /// <summary>Notes that the member has been sent its tasks, but only once the decision is committed. If the
    /// replication times out, the member gets an error in place of the response with the tasks.</summary>
    private CoordinatorDecision MarkSentOnCommit(
        CoordinatorDecision decision, string groupId, string memberId, long connection)
    {
        _tasksSentOn.Remove((groupId, memberId));
        return decision with
        {
            Committed = () =>
            {
                if (find(groupId)?.Members.ContainsKey(memberId) == true)
                {
                    _tasksSentOn[(groupId, memberId)] = connection;
                }

                decision.Committed!();
            },
        };
    }

    private static CoordinatorDecision Reject(
        DeferredResponse<StreamsHeartbeatResult> deferred, GroupError rejection) =>
        deferred.AfterPendingWrites(StreamsHeartbeatResult.Failed(rejection.Error, rejection.Message));

    private GroupError? Begin(
        StreamsGroup group, StreamsGroupHeartbeatRequest request, GroupClient client,
        out StreamsHeartbeatContext? context)
    {
        context = null;
        StreamsMember? before;
        StreamsMember? replaced = null;
        GroupError? rejection = request.MemberEpoch == 0
            ? StreamsMembers.FindJoining(
                group, request, services.Options.StreamsMaxSize, out before, out replaced)
            : StreamsMembers.FindKnown(group, request, out before) ?? StreamsMembers.CheckEpoch(before!, request);
        if (rejection is not null)
        {
            return rejection;
        }

        context = new StreamsHeartbeatContext(
            group, request, before!, StreamsMembers.Update(before!, request, client), replaced);
        if (replaced is not null)
        {
            context.Records.AddRange(StreamsMembers.Replacement(group, replaced, before!));
        }

        bool isNew = replaced is null && !group.Members.ContainsKey(before!.Id);
        if (isNew || !context.Member.HasSameMetadata(before!))
        {
            context.Records.Add(StreamsRecords.Member(group.Id, context.Member));
            context.IsNewEpoch = request.InstanceId is null || !context.Member.HasSameAssignorInputs(before!);
        }

        return null;
    }

    /// <summary>Validates or initializes the group's topology and resolves it against the current topics.</summary>
    private GroupError? ResolveTopology(StreamsHeartbeatContext context)
    {
        (StreamsGroup group, StreamsGroupHeartbeatRequest request) = (context.Group, context.Request);
        StreamsTopology? topology = group.Topology;
        if (request.Topology is { } reported)
        {
            if (StreamsTopology.From(reported) is not { } parsed)
            {
                return StreamsHeartbeatChecks.Unexpected;
            }

            if (topology is null)
            {
                if (!parsed.HasValidCopartitions)
                {
                    return StreamsHeartbeatChecks.Unexpected;
                }

                topology = parsed;
                context.Records.Add(StreamsRecords.Topology(group.Id, parsed));
            }
            else if (topology.Epoch <= reported.Epoch && !topology.IsSame(parsed))
            {
                return StreamsHeartbeatChecks.Invalid("Topology updates are not supported yet.");
            }
        }

        if (topology is null)
        {
            return StreamsHeartbeatChecks.Unexpected;
        }

        if (group.Topology is not null && context.Member.TopologyEpoch < topology.Epoch)
        {
            context.AddStatus(
                StreamsStatus.StaleTopology,
                $"The member's topology epoch {context.Member.TopologyEpoch} is behind the group's topology epoch "
                + $"{topology.Epoch}.");
        }

        if (Configure(context, topology) is { } rejection)
        {
            return rejection;
        }

        return TakeOffsets(context);
    }

    private GroupError? Configure(StreamsHeartbeatContext context, StreamsTopology topology)
    {
        StreamsGroup group = context.Group;
        MetadataImage image = services.Image();
        StreamsSoftState soft = group.Soft;
        context.Hash = group.MetadataHash;
        context.Topology = soft.Topology;
        if (context.Topology is null || !ReferenceEquals(soft.CheckedTopics, image.Topics)
            || soft.CheckedHash != group.MetadataHash)
        {
            context.Hash = services.Hashes.Of(topology.RequiredTopics, image);
            context.IsNewEpoch |= context.Hash != group.MetadataHash;
            if (context.Topology is null || context.Hash != group.MetadataHash)
            {
                (context.Topology, GroupError? rejection) = TopologyConfiguration.Configure(topology, image.Topics);
                if (rejection is not null)
                {
                    return rejection;
                }
            }

            (soft.Topology, soft.CheckedTopics, soft.CheckedHash) = (context.Topology, image.Topics, context.Hash);
        }

        context.ValidatedTopologyEpoch = context.Topology!.IsReady ? topology.Epoch : -1;
        context.IsNewEpoch |= context.ValidatedTopologyEpoch != group.ValidatedTopologyEpoch;
        return context.Topology.IsReady ? StreamsHeartbeatChecks.CheckOwned(context.Request, context.Topology) : null;
    }

    private static GroupError? TakeOffsets(StreamsHeartbeatContext context)
    {
        if (context.Request is { TaskOffsets: null, TaskEndOffsets: null })
        {
            return null;
        }

        StreamsSoftState soft = context.Group.Soft;
        if (soft.OffsetsOf(context.Member.Id).With(context.Request, out TaskId duplicate) is not { } offsets)
        {
            return StreamsHeartbeatChecks.Invalid(
                $"Task offsets contain a duplicate entry for subtopology {duplicate.Subtopology} and partition "
                + $"{duplicate.Partition}.");
        }

        soft.SetOffsets(context.Member.Id, offsets);
        return null;
    }

    /// <summary>Waits for more members before the first assignment, so that tasks do not move with each join.</summary>
    private void DelayFirstAssignment(StreamsGroup group, StreamsGroupOptions options)
    {
        if (group.IsEmpty && options.InitialRebalanceDelayMs is > 0 and var delayMs
            && !timers.IsSet(DelayKey(group.Id)))
        {
            timers.Set(DelayKey(group.Id), delayMs, () => AssignFirst(group.Id));
        }
    }

    private CoordinatorDecision AssignFirst(string groupId)
    {
        if (find(groupId) is not { IsEmpty: false, Soft.Topology: { } topology } group
            || group.Epoch <= group.TargetEpoch
            || IsTooEarly(group, new StreamsGroupOptions(services.Configs, groupId)))
        {
            return CoordinatorDecision.Nothing;
        }

        List<CoordinatorRecord> records = [];
        StreamsTargets.Compute(
            group, group.Epoch, null, null, topology, group.AssignmentConfigs, services.WallClockMs, records);
        return new CoordinatorDecision(records);
    }

    private (int Epoch, TaskAssignment Target) Target(
        StreamsHeartbeatContext context, int epoch, StreamsGroupOptions options,
        ImmutableSortedDictionary<string, string> configs)
    {
        StreamsGroup group = context.Group;
        if (timers.IsSet(DelayKey(group.Id)))
        {
            context.AddStatus(
                StreamsStatus.AssignmentDelayed,
                "Assignment delayed due to the configured initial rebalance delay.");
            return (group.TargetEpoch, TaskAssignment.Empty);
        }

        bool isTooEarly = group.TargetEpoch < epoch && IsTooEarly(group, options);
        if (isTooEarly)
        {
            context.AddStatus(
                StreamsStatus.AssignmentDelayed, "Assignment delayed due to the configured assignment interval.");
        }

        if (isTooEarly || group.TargetEpoch >= epoch)
        {
            return (group.TargetEpoch,
                StreamsTargets.TargetOf(group, context.Member.Id, context.Member, context.Replaced)
                ?? TaskAssignment.Empty);
        }

        return (epoch, StreamsTargets.Compute(
            group, epoch, context.Member, context.Replaced, context.Topology!, configs, services.WallClockMs,
            context.Records));
    }

    private bool IsTooEarly(StreamsGroup group, StreamsGroupOptions options) =>
        !services.MayAssign(group.TargetTimestampMs, options.AssignmentIntervalMs);

    private void ExpectHeartbeat(string groupId, string memberId, StreamsGroupOptions options) => timers.Set(
        SessionKey(groupId, memberId), options.SessionTimeoutMs, () => Fence(groupId, memberId, epoch: null),
        retryOnFailure: true);

    private void ExpectRevocation(string groupId, StreamsMember member)
    {
        string key = RebalanceKey(groupId, member.Id);
        if (member.State == StreamsMemberState.UnrevokedTasks)
        {
            timers.Set(
                key, member.RebalanceTimeoutMs, () => Fence(groupId, member.Id, member.Epoch), retryOnFailure: true);
        }
        else
        {
            timers.Cancel(key);
        }
    }

    /// <param name="epoch">Fences the member only if it is still in this epoch. Null matches any epoch.</param>
    private CoordinatorDecision Fence(string groupId, string memberId, int? epoch)
    {
        events.ExpectLate(epoch is not null);
        return find(groupId) is { } group && group.Members.TryGetValue(memberId, out StreamsMember? member)
            && (epoch is null || member.Epoch == epoch)
                ? new CoordinatorDecision(StreamsMembers.Removal(group, member))
                {
                    Appended = () => Forget(groupId, memberId),
                }
                : CoordinatorDecision.Nothing;
    }

    private void Forget(string groupId, string memberId)
    {
        timers.Cancel(SessionKey(groupId, memberId));
        timers.Cancel(RebalanceKey(groupId, memberId));
        _tasksSentOn.Remove((groupId, memberId));
    }

    private static string SessionKey(string groupId, string memberId) => $"streams session {groupId} {memberId}";

    private static string RebalanceKey(string groupId, string memberId) => $"streams rebalance {groupId} {memberId}";

    private static string DelayKey(string groupId) => $"streams delay {groupId}";
}
