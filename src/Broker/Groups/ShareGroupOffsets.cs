using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups;

/// <summary>Describes, alters and deletes the offsets of share groups. Any thread.</summary>
internal sealed class ShareGroupOffsets(
    GroupCoordinator groups, ShareGroupCoordinator shares, IShareState state, PartitionEnds ends)
{
    private const string NothingToDelete = "There is no offset information to delete.";

    /// <summary>Returns the start offset and lag of each partition.</summary>
    /// <param name="requested">Null selects all initialized partitions.</param>
    public async Task<DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup> DescribeAsync(
        string groupId, IReadOnlyList<(string Topic, IReadOnlyList<int> Partitions)>? requested)
    {
        DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup response = new() { GroupId = groupId };
        if (requested is null)
        {
            CoordinatorResult<StateDeletion> known =
                await groups.Run<StateDeletion>(groupId, (shard, deferred) => deferred.AfterPendingWrites(
                new StateDeletion([], (shard.Find(groupId) as ShareGroup)?.States ?? StateTopics.None)));
            if (known.Value is null)
            {
                response.ErrorCode = known.Error;
                response.ErrorMessage = ErrorCodes.KafkaMessage(known.Error);
                return response;
            }

            requested = [.. known.Value.After.Initialized.Values.Select(
                topic => (topic.Name, (IReadOnlyList<int>)[.. topic.Partitions]))];
        }

        if (requested.Where(topic => groups.Topics.TryGet(topic.Topic, out _)).Any(topic =>
            groupId.Length == 0 || topic.Partitions.Count == 0 || topic.Partitions.Any(static index => index < 0)))
        {
            // Kafka fails such a request with UNKNOWN_SERVER_ERROR, because its client of the share coordinator rejects
            // these arguments. That applies only to topics that exist.
            response.ErrorCode = ErrorCode.UnknownServerError;
            response.ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.UnknownServerError);
            return response;
        }

        foreach ((string name, IReadOnlyList<int> partitions) in requested)
        {
            DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic topic = new() { TopicName = name };
            if (groups.Topics.TryGet(name, out TopicImage? image))
            {
                topic.TopicId = image.Id;
                topic.Partitions.AddRange(await Task.WhenAll(
                    partitions.Select(index => DescribeAsync(groupId, image, index))));
            }
            else
            {
                // As in Kafka, an unknown topic has no offsets and is not an error.
                topic.Partitions.AddRange(partitions.Select(Unknown));
            }

            response.Topics.Add(topic);
        }

        return response;
    }

    /// <summary>Sets the start offsets of an empty group.</summary>
    public async Task<AlterShareGroupOffsetsResponse> AlterAsync(AlterShareGroupOffsetsRequest request)
    {
        string groupId = request.GroupId;
        if (groupId.Length == 0)
        {
            return ErrorResponse(new GroupError(
                ErrorCode.InvalidGroupId, ErrorCodes.KafkaMessage(ErrorCode.InvalidGroupId)));
        }

        if (request.Topics.Exists(static topic => topic.Partitions.Exists(
            static partition => partition.PartitionIndex < 0)))
        {
            return ErrorResponse(new GroupError(
                ErrorCode.UnknownServerError, "There is no partition with a negative number."));
        }

        GroupError? rejection = null;
        AlterShareGroupOffsetsResponse response = new();
        SortedDictionary<Uuid, StateTopic> topics = [];
        List<StateInitialization> wanted = [];
        CoordinatorResult<StateDeletion> result = await groups.Run<StateDeletion>(groupId, (shard, deferred) =>
        {
            Group? found = shard.Find(groupId);
            rejection = CheckAlterable(found, groupId, mayBeNew: true);
            if (rejection is not null)
            {
                return deferred.AfterPendingWrites(StateDeletion.Nothing);
            }

            ShareGroup group = found as ShareGroup ?? new ShareGroup(groupId);
            ValidatePartitions(request, group, response, topics, wanted);
            return deferred.After(topics.Count > 0 ? Reset(group, topics) : [], StateDeletion.Nothing);
        });
        if (result.Value is null || rejection is not null)
        {
            return ErrorResponse(rejection ?? new GroupError(result.Error, ErrorCodes.KafkaMessage(result.Error)));
        }

        IReadOnlyDictionary<StateInitialization, ShareStateResult> failed = wanted.Count > 0
            ? await shares.InitializeAsync(groupId, wanted, topics)
            : new Dictionary<StateInitialization, ShareStateResult>();
        foreach ((StateInitialization initialization, ShareStateResult answer) in failed)
        {
            foreach (var partition in response.Responses
                .Where(topic => topic.TopicId == initialization.Partition.TopicId).SelectMany(topic => topic.Partitions)
                .Where(partition => partition.PartitionIndex == initialization.Partition.Partition))
            {
                partition.ErrorCode = answer.Error;
                partition.ErrorMessage = answer.Message;
            }
        }

        return response;
    }

    /// <summary>Deletes an empty group's offsets for the given topics.</summary>
    public async Task<DeleteShareGroupOffsetsResponse> DeleteAsync(DeleteShareGroupOffsetsRequest request)
    {
        string groupId = request.GroupId;
        DeleteShareGroupOffsetsResponse response = new();
        if (groupId.Length == 0)
        {
            response.ErrorCode = ErrorCode.InvalidGroupId;
            response.ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.InvalidGroupId);
            return response;
        }

        GroupError? rejection = null;
        List<TopicImage> deleting = [];
        CoordinatorResult<StateDeletion> result = await groups.Run<StateDeletion>(groupId, (shard, deferred) =>
        {
            Group? found = shard.Find(groupId);
            rejection = CheckAlterable(found, groupId, mayBeNew: false);
            return rejection is not null
                ? deferred.AfterPendingWrites(StateDeletion.Nothing)
                : Delete(request, (ShareGroup)found!, response, deleting, deferred);
        });
        if (result.Value is not { } deletion || rejection is not null)
        {
            response.ErrorCode = rejection?.Error ?? result.Error;
            response.ErrorMessage = rejection?.Message ?? ErrorCodes.KafkaMessage(result.Error);
            return response;
        }

        ErrorCode error = await shares.DeleteAsync(groupId, deletion);
        response.Responses.AddRange(deleting.Select(topic => Deleted(topic.Name, topic.Id, error, null)));
        if (error == ErrorCode.None && deleting.Count > 0)
        {
            await groups.Run<StateDeletion>(groupId, (shard, deferred) => shard.Find(groupId) is ShareGroup group
                ? deferred.After(
                    [ShareRecords.States(groupId, group.States with
                    {
                        Deleting = group.States.Deleting.RemoveRange(deleting.Select(topic => topic.Id)),
                    })],
                    StateDeletion.Nothing)
                : deferred.AfterPendingWrites(StateDeletion.Nothing));
        }

        return response;
    }

    // A reset starts a new group epoch, which becomes the state epoch. It fences the writes that leaders still make for
    // the old state, and lets the share coordinator tell this reset from a retry of the previous one.
    private static CoordinatorRecord[] Reset(ShareGroup group, IReadOnlyDictionary<Uuid, StateTopic> topics) =>
    [
        ShareRecords.Epoch(group.Id, group.Epoch + 1, group.MetadataHash),
        ShareRecords.TargetEpoch(group.Id, group.Epoch + 1, 0),
        ShareRecords.States(group.Id, group.States.Begin(topics)),
    ];

    private static GroupError? CheckAlterable(Group? found, string groupId, bool mayBeNew) => found switch
    {
        null when mayBeNew => null,
        null => new GroupError(ErrorCode.GroupIdNotFound, $"Group {groupId} not found."),
        not ShareGroup => new GroupError(
            ErrorCode.GroupIdNotFound, $"Group {groupId} is not a share group."),
        { IsEmpty: false } => new GroupError(
            ErrorCode.NonEmptyGroup, ErrorCodes.KafkaMessage(ErrorCode.NonEmptyGroup)),
        _ => null,
    };

    private static AlterShareGroupOffsetsResponse ErrorResponse(GroupError rejection) =>
        new() { ErrorCode = rejection.Error, ErrorMessage = rejection.Message };

    private static DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition Unknown(int index) =>
        new() { PartitionIndex = index, StartOffset = PersistedState.NoOffset };

    private static DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic Deleted(
        string name, Uuid id, ErrorCode error, string? message) => new()
        {
            TopicName = name,
            TopicId = id,
            ErrorCode = error,
            ErrorMessage = error == ErrorCode.None ? null : message ?? ErrorCodes.KafkaMessage(error),
        };

    private async Task<DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition> DescribeAsync(
        string groupId, TopicImage topic, int index)
    {
        ShareStateResult response = await state.SummarizeAsync(new SharePartitionKey(groupId, topic.Id, index));
        if (response.Error != ErrorCode.None)
        {
            // Report the error, because a state that cannot be read must not look like a partition without an offset.
            return response.Error == ErrorCode.UnknownTopicOrPartition ? Unknown(index) : Failed(response.Error);
        }

        PersistedState kept = response.State!;
        DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition described = new()
        {
            PartitionIndex = index,
            StartOffset = kept.StartOffset,
            LeaderEpoch = kept.LeaderEpoch,
        };
        if (kept.StartOffset == PersistedState.NoOffset || kept.DeliveryCompleteCount == PersistedState.NoCount)
        {
            return described;
        }

        (ErrorCode error, long end) = await ends.LatestAsync(new TopicPartition(topic.Name, index));
        if (error != ErrorCode.None)
        {
            return Failed(error);
        }

        described.Lag = end - kept.StartOffset - kept.DeliveryCompleteCount;
        return described;

        DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition Failed(ErrorCode cause) =>
            new() { PartitionIndex = index, ErrorCode = cause, ErrorMessage = ErrorCodes.KafkaMessage(cause) };
    }

    /// <summary>Validates each partition of the request and collects the share partitions to initialize.</summary>
    private void ValidatePartitions(
        AlterShareGroupOffsetsRequest request, ShareGroup group, AlterShareGroupOffsetsResponse response,
        SortedDictionary<Uuid, StateTopic> topics, List<StateInitialization> wanted)
    {
        foreach (var requested in request.Topics.GroupBy(static topic => topic.TopicName))
        {
            bool isKnown = groups.Topics.TryGet(requested.Key, out TopicImage? topic);
            AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic result =
                new() { TopicName = requested.Key, TopicId = topic?.Id ?? Uuid.Zero };
            response.Responses.Add(result);
            foreach (var partition in requested.SelectMany(static part => part.Partitions))
            {
                bool exists = isKnown && topic!.Partitions.ContainsKey(partition.PartitionIndex);
                ErrorCode error = exists ? ErrorCode.None : ErrorCode.UnknownTopicOrPartition;
                result.Partitions.Add(new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = error,
                    ErrorMessage = exists ? null : ErrorCodes.KafkaMessage(error),
                });
                if (exists)
                {
                    wanted.Add(new StateInitialization(
                        new TopicIdPartition(topic!.Id, partition.PartitionIndex), group.Epoch + 1,
                        partition.StartOffset));
                }
            }

            if (isKnown && result.Partitions.Exists(static partition => partition.ErrorCode == ErrorCode.None))
            {
                topics[topic!.Id] = new StateTopic(
                    topic.Name,
                    [.. result.Partitions.Select(partition => partition.PartitionIndex).Distinct()
                        .Where(topic.Partitions.ContainsKey)],
                    0);
            }
        }
    }

    private CoordinatorDecision Delete(
        DeleteShareGroupOffsetsRequest request, ShareGroup group, DeleteShareGroupOffsetsResponse response,
        List<TopicImage> deleting, DeferredResponse<StateDeletion> deferred)
    {
        StateTopics after = group.States;
        List<TopicIdPartition> partitions = [];
        foreach (DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic requested in
            request.Topics.DistinctBy(static topic => topic.TopicName))
        {
            bool isKnown = groups.Topics.TryGet(requested.TopicName, out TopicImage? topic);
            if (isKnown && StateDeletion.OfTopic(after, topic!) is { } found)
            {
                partitions.AddRange(found);
                deleting.Add(topic!);
                after = after with
                {
                    Initialized = after.Initialized.Remove(topic!.Id),
                    Deleting = after.Deleting.SetItem(topic.Id, topic.Name),
                };
            }
            else
            {
                response.Responses.Add(Deleted(
                    requested.TopicName, Uuid.Zero, ErrorCode.UnknownTopicOrPartition,
                    isKnown ? NothingToDelete : null));
            }
        }

        return deferred.After(
            deleting.Count > 0 ? [ShareRecords.States(group.Id, after)] : [], new StateDeletion(partitions, after));
    }
}
