using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Groups.Offsets;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Groups;

/// <summary>The entry to the group coordinator. It routes each request of a group to the shard that owns the group. Any
/// thread.</summary>
/// <remarks>
/// <para>A group lets several consumers divide the partitions of their topics, and remembers how far they have read.
/// The hash of the group's id chooses a partition of __consumer_offsets, and the <see cref="GroupShard"/> on that
/// partition's leader keeps the group. <see cref="CoordinatorRuntime{TState}"/> stores and replicates its
/// changes.</para>
/// <para>There are four types of group. In a classic group, one member computes the assignment
/// (<see cref="ClassicRebalances"/>). In a consumer group (<see cref="ConsumerHeartbeats"/>), a share group
/// (<c>ShareHeartbeats</c>) and a streams group (<c>StreamsHeartbeats</c>), the coordinator does. See
/// docs/internals/groups.md.</para>
/// </remarks>
internal sealed class GroupCoordinator(
    CoordinatorRuntime<GroupShard> runtime, GroupCoordinatorOptions options, int configuredPartitions,
    Func<MetadataImage> image) : IMetadataSubscriber
{
    private const string GroupVersion = "group.version";

    public GroupCoordinatorOptions Options => options;

    public CoordinatorRuntime<GroupShard> Runtime => runtime;

    public TopicsImage Topics => image().Topics;

    /// <summary>True if both the node config and the cluster features enable the consumer protocol.</summary>
    public bool ServesConsumerProtocol =>
        options.Protocols.Contains("consumer") && image().Features.LevelOf(GroupVersion) >= 1;

    /// <summary>The partition of the offsets topic that keeps a group.</summary>
    public int PartitionOf(string groupId) => CoordinatorPartition.Of(
        groupId,
        image().Topics.TryGet(TopicNames.ConsumerOffsets, out TopicImage? topic) && topic.Partitions.Count > 0
            ? topic.Partitions.Count
            : configuredPartitions);

    /// <summary>Runs an operation on a group's shard and maps its errors for clients.</summary>
    public async Task<CoordinatorResult<T>> Run<T>(
        string groupId, Func<GroupShard, DeferredResponse<T>, CoordinatorDecision> operation)
        where T : class
    {
        CoordinatorResult<T> result = await runtime.Run(PartitionOf(groupId), operation);
        return result.Error == ErrorCode.None
            ? result
            : new CoordinatorResult<T>(AppendErrors.ForClients(result.Error), null);
    }

    /// <summary>Runs the operation of a heartbeat. A member can also join or leave by a heartbeat, so this notes the
    /// sender for the group's events.</summary>
    public Task<CoordinatorResult<T>> RunFor<T>(
        GroupClient client, string groupId, Func<GroupShard, DeferredResponse<T>, CoordinatorDecision> operation)
        where T : class => Run<T>(groupId, (shard, deferred) =>
        {
            shard.Events.NoteRequest(client.User);
            return operation(shard, deferred);
        });

    public async Task<JoinGroupResponse> JoinAsync(JoinGroupRequest request, GroupClient client)
    {
        ErrorCode rejection = request switch
        {
            { GroupId: "" } => ErrorCode.InvalidGroupId,
            { SessionTimeoutMs: var ms } when ms < options.MinSessionTimeoutMs || ms > options.MaxSessionTimeoutMs =>
                ErrorCode.InvalidSessionTimeout,
            _ => ErrorCode.None,
        };
        if (rejection != ErrorCode.None)
        {
            return ClassicResponses.JoinError(rejection, request.MemberId);
        }

        CoordinatorResult<JoinGroupResponse> result = await Run<JoinGroupResponse>(
            request.GroupId, (shard, deferred) => ClassicDispatch.Join(shard, request, client, deferred));
        return result.Value ?? ClassicResponses.JoinError(result.Error, request.MemberId);
    }

    public async Task<SyncGroupResponse> SyncAsync(SyncGroupRequest request)
    {
        if (request.GroupId.Length == 0)
        {
            return ClassicResponses.SyncError(ErrorCode.InvalidGroupId);
        }

        CoordinatorResult<SyncGroupResponse> result = await Run<SyncGroupResponse>(
            request.GroupId, (shard, deferred) => ClassicDispatch.Sync(shard, request, deferred));
        return result.Value ?? ClassicResponses.SyncError(result.Error switch
        {
            // Report a rebalance while loading, so that the member rejoins.
            ErrorCode.CoordinatorLoadInProgress => ErrorCode.RebalanceInProgress,
            var error => error,
        });
    }

    public async Task<ErrorCode> HeartbeatAsync(HeartbeatRequest request)
    {
        if (request.GroupId.Length == 0)
        {
            return ErrorCode.InvalidGroupId;
        }

        CoordinatorResult<HeartbeatResponse> result = await Run<HeartbeatResponse>(
            request.GroupId, (shard, deferred) => ClassicDispatch.Heartbeat(shard, request, deferred));

        // Accept heartbeats while loading, so that members keep consuming.
        return result.Error == ErrorCode.CoordinatorLoadInProgress
            ? ErrorCode.None
            : result.Value?.ErrorCode ?? result.Error;
    }

    public async Task<LeaveGroupResponse> LeaveAsync(LeaveGroupRequest request, Actor sender)
    {
        if (request.GroupId.Length == 0)
        {
            return new LeaveGroupResponse { ErrorCode = ErrorCode.InvalidGroupId };
        }

        CoordinatorResult<LeaveGroupResponse> result = await Run<LeaveGroupResponse>(
            request.GroupId, (shard, deferred) =>
            {
                shard.Events.NoteLeave(sender, request.Members.FirstOrDefault()?.Reason);
                return ClassicDispatch.Leave(shard, request, deferred);
            });
        return result.Value ?? new LeaveGroupResponse { ErrorCode = result.Error };
    }

    public async Task<ConsumerGroupHeartbeatResponse> ConsumerHeartbeatAsync(
        ConsumerGroupHeartbeatRequest request, GroupClient client)
    {
        if (!ServesConsumerProtocol)
        {
            return new ConsumerGroupHeartbeatResponse
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion),
            };
        }

        if (HeartbeatChecks.Check(request, client.Version, options.ConsumerAssignors) is { } rejection)
        {
            return new ConsumerGroupHeartbeatResponse { ErrorCode = rejection.Error, ErrorMessage = rejection.Message };
        }

        CoordinatorResult<ConsumerGroupHeartbeatResponse> result = await RunFor<ConsumerGroupHeartbeatResponse>(
            client, request.GroupId, (shard, deferred) => shard.Consumers.Heartbeat(
                shard.Find(request.GroupId), request, client, deferred));
        return result.Value ?? new ConsumerGroupHeartbeatResponse { ErrorCode = result.Error };
    }

    public async Task<(ErrorCode Error, IReadOnlyList<ErrorCode> ByPartition)> CommitAsync(
        string groupId, CommitOrigin origin, IReadOnlyList<PartitionCommit> commits, long retentionMs,
        CommitTransaction? transaction)
    {
        // Ordinary commits may share a batch. A mirror's commit (a copy) and a reset may not, because they read the
        // offsets that earlier commits have left. A transaction needs a batch of its own, with its producer id.
        bool isIndependent = transaction is null && !origin.IsCopy && !origin.IsReset;
        var result = await runtime.Run<OffsetWriteResult>(PartitionOf(groupId), Decide, isIndependent);
        return result.Value is { } value
            ? (value.RequestError, value.Errors)
            : (AppendErrors.ForClients(result.Error), []);

        CoordinatorDecision Decide(GroupShard shard, DeferredResponse<OffsetWriteResult> deferred)
        {
            // A mirror copies a group's offsets from another cluster. Once the group has itself committed on one of
            // these topics here, it has moved to this cluster, and the mirror's offsets are outdated.
            bool hasMoved = origin.IsCopy
                && shard.Offsets.HasOwn(groupId, [.. commits.Select(static commit => commit.Partition.Topic)]);
            ErrorCode groupError = hasMoved ? ErrorCode.PolicyViolation : shard.CheckCommit(groupId, origin, commits);
            for (int i = 0; origin.IsReset && groupError == ErrorCode.None && i < commits.Count; i++)
            {
                shard.Offsets.ExpectReset(groupId, commits[i].Partition);
            }

            for (int i = 0; origin.OldOffsets is { } replaced && i < commits.Count; i++)
            {
                if (shard.Offsets.Get(groupId, commits[i].Partition) is { } old)
                {
                    (string topic, int partition) = commits[i].Partition;
                    replaced[(topic, partition)] = old.Offset;
                }
            }

            return groupError == ErrorCode.None
                ? shard.Commits.Commit(groupId, commits, retentionMs, transaction, deferred, origin.IsCopy)
                : deferred.AfterPendingWrites(OffsetWriteResult.Reject(groupError));
        }
    }

    public async Task<OffsetQueryResult> FetchAsync(OffsetQuery query)
    {
        CoordinatorResult<OffsetQueryResult> result = await Run<OffsetQueryResult>(
            query.GroupId, (shard, deferred) => deferred.AfterPendingWrites(shard.Fetch(query)));
        return result.Value ?? OffsetQueryResult.Failed(result.Error);
    }

    /// <summary>Deletes the committed offsets of deleted topics.</summary>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.Topics.Deleted.Count == 0)
        {
            return;
        }

        IReadOnlyList<(string Name, Uuid Id)> deleted =
            [.. delta.Topics.Deleted.Values.Select(topic => (topic.Name, topic.Id))];
        runtime.RunOnAll(shard => CoordinatorDecision.InBatches(
            deleted.SelectMany(topic => shard.Offsets.TombstonesOf(topic.Name, topic.Id))));
    }
}
