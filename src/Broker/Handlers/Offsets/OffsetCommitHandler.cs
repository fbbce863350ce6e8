using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Watching.Changes;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Offsets;

/// <summary>OffsetCommit v2-10. v2-4 carry a retention. New in v6: leader epochs; v7: static members; v9: member epochs
/// (KIP-848); v10: topic ids.</summary>
internal sealed class OffsetCommitHandler(GroupCoordinator groups, Func<MetadataImage> image) : IRequestHandler
{
    private const short WithTopicIds = 10;
    private const short LastWithRetention = 4;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var commit = (OffsetCommitRequest)request;
        OffsetCommitResponse response = new();
        int count = commit.Topics.Sum(static topic => topic.Partitions.Count);
        List<PartitionCommit> commits = new(count);
        List<OffsetCommitResponse.OffsetCommitResponsePartition> open = new(count);
        MetadataImage now = image();
        bool hasUnknown = false;
        foreach (OffsetCommitRequest.OffsetCommitRequestTopic topic in commit.Topics)
        {
            TopicImage? known = Find(now, topic, context.Version);
            if (known is not null && topic.Partitions.Count == 0)
            {
                continue;
            }

            hasUnknown |= known is null;
            OffsetCommitResponse.OffsetCommitResponseTopic answer =
                new() { Name = topic.Name, TopicId = topic.TopicId };
            response.Topics.Add(answer);
            foreach (OffsetCommitRequest.OffsetCommitRequestPartition partition in topic.Partitions)
            {
                OffsetCommitResponse.OffsetCommitResponsePartition result =
                    new() { PartitionIndex = partition.PartitionIndex };
                answer.Partitions.Add(result);
                if (known is null || !known.Partitions.ContainsKey(partition.PartitionIndex))
                {
                    hasUnknown = true;
                    result.ErrorCode = known is null && context.Version >= WithTopicIds
                        ? ErrorCode.UnknownTopicId
                        : ErrorCode.UnknownTopicOrPartition;
                    continue;
                }

                open.Add(result);
                commits.Add(new PartitionCommit(
                    new TopicPartition(known.Name, partition.PartitionIndex), known.Id, partition.CommittedOffset,
                    partition.CommittedLeaderEpoch, partition.CommittedMetadata ?? ""));
            }
        }

        // An empty commit must not create the group.
        if (open.Count > 0)
        {
            await CommitAsync(context, commit, commits, open);
        }

        return hasUnknown ? Merged(response) : response;
    }

    /// <summary>Merges repeated topics, as Kafka does when it combines validation errors with coordinator
    /// results.</summary>
    private static OffsetCommitResponse Merged(OffsetCommitResponse response)
    {
        Dictionary<(string, Uuid), OffsetCommitResponse.OffsetCommitResponseTopic> kept = [];
        foreach (OffsetCommitResponse.OffsetCommitResponseTopic topic in response.Topics)
        {
            if (!kept.TryAdd((topic.Name, topic.TopicId), topic))
            {
                kept[(topic.Name, topic.TopicId)].Partitions.AddRange(topic.Partitions);
            }
        }

        response.Topics = [.. kept.Values];
        return response;
    }

    private async Task CommitAsync(
        RequestContext context, OffsetCommitRequest commit, List<PartitionCommit> commits,
        List<OffsetCommitResponse.OffsetCommitResponsePartition> open)
    {
        bool isReset = OffsetChanges.IsReset(commit, context.ClientId);
        CommitOrigin origin = new(
            commit.MemberId, commit.GroupInstanceId, commit.GenerationIdOrMemberEpoch, false, context.Version, isReset)
        {
            IsCopy = OwnMessages.OffsetCopy.Read(commit.UnknownTags) is true,
            OldOffsets = commit.GenerationIdOrMemberEpoch < 0 ? [] : null,
        };
        (ErrorCode error, IReadOnlyList<ErrorCode> byPartition) = await groups.CommitAsync(
            commit.GroupId, origin, commits, context.Version <= LastWithRetention ? commit.RetentionTimeMs : -1, null);
        if (error == ErrorCode.None && origin.OldOffsets is not null)
        {
            context.NewNote().OldOffsets = origin.OldOffsets;
        }

        for (int i = 0; i < open.Count; i++)
        {
            open[i].ErrorCode = error == ErrorCode.None ? byPartition[i] : error;
        }
    }

    private static TopicImage? Find(
        MetadataImage now, OffsetCommitRequest.OffsetCommitRequestTopic topic, short version)
    {
        TopicImage? known;
        bool isKnown = version >= WithTopicIds
            ? now.Topics.TryGet(topic.TopicId, out known)
            : now.Topics.TryGet(topic.Name, out known);
        return isKnown ? known : null;
    }
}
