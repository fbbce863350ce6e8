using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups;

/// <summary>Routes share group requests to their shards, and initializes and deletes share partitions. Any
/// thread.</summary>
/// <remarks>A share partition is one partition as one share group reads it. Its state, which says which records are
/// done, is kept by the share coordinator, often on another broker. A member may get a partition only after that state
/// exists. So a heartbeat first records the partitions as initializing (<see cref="StateTopics"/>), this class asks the
/// share coordinator and records the result, and a later heartbeat assigns them. See "Share groups" in
/// docs/internals/groups.md.</remarks>
/// <param name="observe">Observes background tasks for failures.</param>
internal sealed class ShareGroupCoordinator(
    GroupCoordinator groups, IShareState state, Action<Task> observe) : IMetadataSubscriber
{
    public async Task<ShareGroupHeartbeatResponse> HeartbeatAsync(
        ShareGroupHeartbeatRequest request, GroupClient client)
    {
        if (ShareHeartbeatChecks.Check(request) is { } rejection)
        {
            return new ShareGroupHeartbeatResponse { ErrorCode = rejection.Error, ErrorMessage = rejection.Message };
        }

        CoordinatorResult<ShareHeartbeatResult> result = await groups.RunFor<ShareHeartbeatResult>(
            client, request.GroupId, (shard, deferred) => shard.Shares.Heartbeat(request, client, deferred));
        if (result.Value is not { } response)
        {
            return new ShareGroupHeartbeatResponse { ErrorCode = result.Error };
        }

        if (response.Missing.Count > 0)
        {
            // A later heartbeat assigns these partitions, once their state is initialized.
            observe(InitializeAsync(request.GroupId, response.Missing, response.MissingTopics));
        }

        return response.Response;
    }

    public async Task<ShareGroupDescribeResponse.DescribedGroup> DescribeAsync(string groupId)
    {
        if (groupId.Length == 0)
        {
            return new ShareGroupDescribeResponse.DescribedGroup { ErrorCode = ErrorCode.InvalidGroupId };
        }

        CoordinatorResult<ShareGroupDescribeResponse.DescribedGroup> result =
            await groups.Run<ShareGroupDescribeResponse.DescribedGroup>(
                groupId, (shard, deferred) => deferred.AfterPendingWrites(
                shard.Find(groupId) switch
                {
                    ShareGroup group => ShareDescriptions.Of(group, groups.Topics),
                    var other => new ShareGroupDescribeResponse.DescribedGroup
                    {
                        GroupId = groupId,
                        ErrorCode = ErrorCode.GroupIdNotFound,
                        ErrorMessage = other is null
                            ? $"Group {groupId} not found."
                            : $"Group {groupId} is not a share group.",
                    },
                }));
        return result.Value ?? new ShareGroupDescribeResponse.DescribedGroup
        {
            GroupId = groupId,
            ErrorCode = result.Error,
            ErrorMessage = ErrorCodes.KafkaMessage(result.Error),
        };
    }

    /// <summary>Initializes share partitions and records the successes. Returns the failures.</summary>
    public async Task<IReadOnlyDictionary<StateInitialization, ShareStateResult>> InitializeAsync(
        string groupId, IReadOnlyList<StateInitialization> wanted, IReadOnlyDictionary<Uuid, StateTopic> topics)
    {
        Task<ShareStateResult>[] requested = [.. wanted.Select(initialization => state.InitializeAsync(
            new SharePartitionKey(groupId, initialization.Partition.TopicId, initialization.Partition.Partition),
            initialization.StateEpoch, initialization.StartOffset))];
        Dictionary<StateInitialization, ShareStateResult> failed = [];
        for (int i = 0; i < requested.Length; i++)
        {
            ShareStateResult response = await requested[i];
            if (response.Error != ErrorCode.None)
            {
                failed[wanted[i]] = response;
            }
        }

        IReadOnlyDictionary<Uuid, StateTopic> missed = Pick(topics, [.. failed.Keys]);
        IReadOnlyDictionary<Uuid, StateTopic> begun =
            Pick(topics, [.. wanted.Where(initialization => !failed.ContainsKey(initialization))]);
        await groups.Run<ShareHeartbeatResult>(groupId, (shard, deferred) =>
        {
            ShareHeartbeatResult done = new(new ShareGroupHeartbeatResponse());
            return shard.Find(groupId) is ShareGroup group
                ? deferred.After(
                    [ShareRecords.States(groupId, group.States.Complete(begun).CancelInitialization(missed))], done)
                : deferred.AfterPendingWrites(done);
        });
        return failed;
    }

    /// <summary>Deletes the state of an empty share group before the group is deleted. Returns None for other group
    /// types.</summary>
    public async Task<ErrorCode> ClearAsync(string groupId)
    {
        ErrorCode groupError = ErrorCode.None;
        CoordinatorResult<StateDeletion> result = await groups.Run<StateDeletion>(groupId, (shard, deferred) =>
        {
            if (shard.Find(groupId) is not ShareGroup group)
            {
                return deferred.AfterPendingWrites(StateDeletion.Nothing);
            }

            if (!group.IsEmpty)
            {
                groupError = ErrorCode.NonEmptyGroup;
                return deferred.AfterPendingWrites(StateDeletion.Nothing);
            }

            StateDeletion deletion = StateDeletion.OfAll(group.States, groups.Topics);
            return deletion.Partitions.Count == 0
                ? deferred.AfterPendingWrites(deletion)
                : deferred.After([ShareRecords.States(groupId, deletion.After)], deletion);
        });
        if (result.Value is not { } deletion || groupError != ErrorCode.None)
        {
            return groupError != ErrorCode.None ? groupError : result.Error;
        }

        return await DeleteAsync(groupId, deletion);
    }

    /// <summary>Deletes share partition state. Returns the first error, or None.</summary>
    public async Task<ErrorCode> DeleteAsync(string groupId, StateDeletion deletion)
    {
        Task<ShareStateResult>[] requested = [.. deletion.Partitions.Select(partition => state.DeleteAsync(
            new SharePartitionKey(groupId, partition.TopicId, partition.Partition)))];
        ErrorCode error = ErrorCode.None;
        foreach (Task<ShareStateResult> task in requested)
        {
            ShareStateResult response = await task;
            error = error == ErrorCode.None ? response.Error : error;
        }

        return error;
    }

    /// <summary>Removes deleted topics from all share groups.</summary>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.Topics.Deleted.Count == 0)
        {
            return;
        }

        HashSet<Uuid> deleted = [.. delta.Topics.Deleted.Values.Select(topic => topic.Id)];
        groups.Runtime.RunOnAll(shard => CoordinatorDecision.InBatches(shard.Groups.OfType<ShareGroup>()
            .Where(
                group => deleted.Any(topic => group.States.Contains(topic) || group.States.Deleting.ContainsKey(topic)))
            .Select(group => ShareRecords.States(group.Id, group.States.RemoveTopics(deleted)))));
    }

    private static Dictionary<Uuid, StateTopic> Pick(
        IReadOnlyDictionary<Uuid, StateTopic> topics, IReadOnlyCollection<StateInitialization> initializations) =>
        initializations.GroupBy(initialization => initialization.Partition.TopicId).ToDictionary(
            topic => topic.Key,
            topic => topics[topic.Key] with
            {
                Partitions = [.. topic.Select(initialization => initialization.Partition.Partition)],
            });
}
