using System.Collections.ObjectModel;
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
    private static readonly VersionRange ByName = new(6, 9);
    private static readonly VersionRange ByNameOrId = new(6, 10);
    private static readonly VersionRange OneGroup = new(7, 7);

    private readonly CoordinatorLink _link = new(cluster, CoordinatorKind.Group, groupId, ChannelLane.Offsets);

    /// <summary>A coordinator link whose requests do not wait behind a join.</summary>
    public CoordinatorLink Link => _link;

    /// <summary>Commits offsets and retries retriable errors. It leaves out the offsets of a topic that was deleted and
    /// created again, because they belong to the old topic.</summary>
    /// <exception cref="KafkaException">The commit was rejected or timed out.</exception>
    public async Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, TopicIdentities ids, ConsumerGroupMetadata by,
        long deadlineMs, CancellationToken cancellation)
    {
        OffsetCommitRequest request = OffsetRequests.Commit(groupId, offsets);
        request.GenerationIdOrMemberEpoch = by.GenerationId;
        request.MemberId = by.MemberId;
        request.GroupInstanceId = by.GroupInstanceId;
        request.Topics.RemoveAll(topic => ids.IsRecreated(topic.Name, cluster.View));
        request.Topics.ForEach(topic => topic.TopicId = ids.IdOf(topic.Name));
        VersionRange versions = request.Topics.Exists(topic => topic.TopicId.IsZero) ? ByName : ByNameOrId;
        await _link.CallAsync<OffsetCommitResponse>(request, versions, Judge, deadlineMs, cancellation).NoContext();

        ErrorCode Judge(OffsetCommitResponse response)
        {
            Uuid[] stale =
                [.. from it in request.Topics where ids.IsRecreated(it.Name, cluster.View) select it.TopicId];
            ErrorCode error = SelectError(response.Topics.Where(topic => !stale.Contains(topic.TopicId))
                .SelectMany(topic => topic.Partitions).Select(partition => partition.ErrorCode));
            if (error == ErrorCode.UnknownTopicId)
            {
                // Either the coordinator lags, or the topic is gone. The next attempt can tell by the metadata.
                _ = cluster.RefreshQuietlyAsync();
            }

            return error;
        }
    }

    /// <summary>Returns the committed offsets, once no open transaction has any of them. Partitions without one are
    /// omitted.</summary>
    /// <exception cref="KafkaException">The request was rejected or timed out.</exception>
    public Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchAsync(
        IReadOnlyCollection<TopicPartition> partitions, ConsumerGroupMetadata by, long deadlineMs,
        CancellationToken cancellation) => FetchAsync(partitions, by, requireStable: true, deadlineMs, cancellation);

    /// <summary>Returns the committed offsets without waiting for transactions. In a busy group, some member has an
    /// open transaction at any time.</summary>
    /// <exception cref="KafkaException">The request was rejected or timed out.</exception>
    public async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchStoredAsync(
        IReadOnlyCollection<TopicPartition> partitions, long deadlineMs, CancellationToken cancellation) =>
        partitions.Count == 0
            ? ReadOnlyDictionary<TopicPartition, OffsetAndMetadata>.Empty
            : await FetchAsync(partitions, new(groupId), requireStable: false, deadlineMs, cancellation).NoContext();

    private static ErrorCode SelectError(IEnumerable<ErrorCode> errors)
    {
        ErrorCode worst = ErrorCode.None;
        foreach (ErrorCode error in errors.Where(error => error != ErrorCode.None))
        {
            worst = worst == ErrorCode.None || ErrorCodes.IsRetriable(worst) ? error : worst;
        }

        return worst;
    }

    private static ErrorCode ErrorOf(FetchedOffsets? found) => found switch
    {
        null => ErrorCode.CoordinatorNotAvailable,
        { GroupError: ErrorCode.None } => SelectError(found.PartitionErrors),
        _ => found.GroupError,
    };

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchAsync(
        IReadOnlyCollection<TopicPartition> partitions, ConsumerGroupMetadata by, bool requireStable, long deadlineMs,
        CancellationToken cancellation)
    {
        try
        {
            return await FetchBatchedAsync(partitions, by, requireStable, deadlineMs, cancellation).NoContext();
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return await FetchSingleGroupAsync(partitions, requireStable, deadlineMs, cancellation).NoContext();
        }
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchBatchedAsync(
        IReadOnlyCollection<TopicPartition> partitions, ConsumerGroupMetadata by, bool requireStable, long deadlineMs,
        CancellationToken cancellation)
    {
        OffsetFetchRequest request = OffsetRequests.Fetch(groupId, partitions, requireStable);
        request.Groups[0].MemberId = by.MemberId.Length == 0 ? null : by.MemberId;
        request.Groups[0].MemberEpoch = by.GenerationId;
        OffsetFetchResponse response = await _link.CallAsync<OffsetFetchResponse>(
            request, OffsetRequests.ManyGroups, response => ErrorOf(FetchedOffsets.Of(response, groupId)),
            deadlineMs, cancellation).NoContext();
        return FetchedOffsets.Of(response, groupId)!.Committed();
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> FetchSingleGroupAsync(
        IReadOnlyCollection<TopicPartition> partitions, bool requireStable, long deadlineMs,
        CancellationToken cancellation)
    {
        OffsetFetchResponse response = await _link.CallAsync<OffsetFetchResponse>(
            OffsetRequests.FetchOne(groupId, partitions, requireStable), OneGroup,
            response => ErrorOf(FetchedOffsets.Of(response)), deadlineMs, cancellation).NoContext();
        return FetchedOffsets.Of(response).Committed();
    }
}
