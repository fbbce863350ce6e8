using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>Commits and fetches the offsets of a group.</summary>
internal sealed class GroupOffsetClient(ClusterClient cluster, string groupId)
{
    // Version 10 needs topic ids, which are unknown for topics that this consumer does not read.
    private static readonly VersionRange CommitVersions = new(6, 9);
    private static readonly VersionRange ManyGroups = new(8, 9);
    private static readonly VersionRange OneGroup = new(7, 7);

    private readonly CoordinatorLink _link = new(cluster, CoordinatorKind.Group, groupId, ChannelLane.Offsets);

    /// <summary>A coordinator link whose requests do not wait behind a join.</summary>
    public CoordinatorLink Link => _link;

    /// <summary>Commits offsets and retries retriable errors.</summary>
    /// <exception cref="KafkaException">The commit was rejected or timed out.</exception>
    public async Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata by, long deadlineMs,
        CancellationToken cancellation)
    {
        OffsetCommitRequest request = new()
        {
            GroupId = groupId,
            GenerationIdOrMemberEpoch = by.GenerationId,
            MemberId = by.MemberId,
            GroupInstanceId = by.GroupInstanceId,
        };
        request.Topics.AddRange(offsets.GroupBy(entry => entry.Key.Topic).Select(topic =>
            new OffsetCommitRequest.OffsetCommitRequestTopic
            {
                Name = topic.Key,
                Partitions = [.. topic.Select(entry => new OffsetCommitRequest.OffsetCommitRequestPartition
                {
                    PartitionIndex = entry.Key.Partition,
                    CommittedOffset = entry.Value.Offset,
                    CommittedLeaderEpoch = entry.Value.LeaderEpoch,
                    CommittedMetadata = entry.Value.Metadata,
                })],
            }));
        await _link.CallAsync<OffsetCommitResponse>(
            request, CommitVersions, response => SelectError(response.Topics.SelectMany(topic => topic.Partitions)
                .Select(partition => partition.ErrorCode)),
            deadlineMs, cancellation);
    }

    /// <summary>Returns the committed offsets. Partitions without one are omitted.</summary>
    /// <exception cref="KafkaException">The request was rejected or timed out.</exception>
    public async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchAsync(
        IReadOnlyCollection<TopicPartition> partitions, ConsumerGroupMetadata by, long deadlineMs,
        CancellationToken cancellation)
    {
        try
        {
            return await FetchBatchedAsync(partitions, by, deadlineMs, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return await FetchSingleGroupAsync(partitions, deadlineMs, cancellation);
        }
    }

    private static ErrorCode SelectError(IEnumerable<ErrorCode> errors)
    {
        ErrorCode worst = ErrorCode.None;
        foreach (ErrorCode error in errors.Where(error => error != ErrorCode.None))
        {
            worst = worst == ErrorCode.None || ErrorCodes.IsRetriable(worst) ? error : worst;
        }

        return worst;
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchBatchedAsync(
        IReadOnlyCollection<TopicPartition> partitions, ConsumerGroupMetadata by, long deadlineMs,
        CancellationToken cancellation)
    {
        OffsetFetchRequest.OffsetFetchRequestGroup group = new()
        {
            GroupId = groupId,
            MemberId = by.MemberId.Length == 0 ? null : by.MemberId,
            MemberEpoch = by.GenerationId,
            Topics = [.. partitions.GroupBy(partition => partition.Topic).Select(topic =>
                new OffsetFetchRequest.OffsetFetchRequestTopics
                {
                    Name = topic.Key,
                    PartitionIndexes = [.. topic.Select(partition => partition.Partition)],
                })],
        };
        OffsetFetchRequest request = new() { RequireStable = true };
        request.Groups.Add(group);
        OffsetFetchResponse response = await _link.CallAsync<OffsetFetchResponse>(
            request, ManyGroups, response => response.Groups.Find(one => one.GroupId == groupId) switch
            {
                null => ErrorCode.CoordinatorNotAvailable,
                { ErrorCode: not ErrorCode.None and var error } => error,
                var one => SelectError(one.Topics.SelectMany(topic => topic.Partitions).Select(part => part.ErrorCode)),
            },
            deadlineMs, cancellation);
        Dictionary<TopicPartition, OffsetAndMetadata> found = [];
        foreach (OffsetFetchResponse.OffsetFetchResponseTopics topic in response.Groups.Find(
            one => one.GroupId == groupId)!.Topics)
        {
            foreach (OffsetFetchResponse.OffsetFetchResponsePartitions part in topic.Partitions.Where(
                part => part.CommittedOffset >= 0))
            {
                found[new TopicPartition(topic.Name, part.PartitionIndex)] = new OffsetAndMetadata(
                    part.CommittedOffset, part.Metadata ?? "", part.CommittedLeaderEpoch);
            }
        }

        return found;
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchSingleGroupAsync(
        IReadOnlyCollection<TopicPartition> partitions, long deadlineMs, CancellationToken cancellation)
    {
        OffsetFetchRequest request = new()
        {
            GroupId = groupId,
            RequireStable = true,
            Topics = [.. partitions.GroupBy(partition => partition.Topic).Select(topic =>
                new OffsetFetchRequest.OffsetFetchRequestTopic
                {
                    Name = topic.Key,
                    PartitionIndexes = [.. topic.Select(partition => partition.Partition)],
                })],
        };
        OffsetFetchResponse response = await _link.CallAsync<OffsetFetchResponse>(
            request, OneGroup, response => response.ErrorCode != ErrorCode.None
                ? response.ErrorCode
                : SelectError(response.Topics.SelectMany(topic => topic.Partitions).Select(part => part.ErrorCode)),
            deadlineMs, cancellation);
        Dictionary<TopicPartition, OffsetAndMetadata> found = [];
        foreach (OffsetFetchResponse.OffsetFetchResponseTopic topic in response.Topics)
        {
            foreach (OffsetFetchResponse.OffsetFetchResponsePartition part in topic.Partitions.Where(
                part => part.CommittedOffset >= 0))
            {
                found[new TopicPartition(topic.Name, part.PartitionIndex)] = new OffsetAndMetadata(
                    part.CommittedOffset, part.Metadata ?? "", part.CommittedLeaderEpoch);
            }
        }

        return found;
    }
}
