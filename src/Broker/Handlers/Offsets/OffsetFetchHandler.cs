using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Offsets;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Offsets;

/// <summary>OffsetFetch v1-10. New in v2: all topics; v5: leader epochs; v7: require-stable flag (KIP-447); v8: several
/// groups; v9: member epochs (KIP-848); v10: topic ids.</summary>
internal sealed class OffsetFetchHandler(GroupCoordinator groups, Func<MetadataImage> image) : IRequestHandler
{
    private const short WithGroupError = 2;
    private const short WithSeveralGroups = 8;
    private const short WithTopicIds = 10;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var fetch = (OffsetFetchRequest)request;
        if (context.Version < WithSeveralGroups)
        {
            return await SingleAsync(context, fetch);
        }

        OffsetFetchResponse response = new();
        foreach (OffsetFetchRequest.OffsetFetchRequestGroup group in fetch.Groups)
        {
            response.Groups.Add(context.Counted(await GroupAsync(group, fetch, context.Version)));
        }

        return response;
    }

    private async Task<OffsetFetchResponse> SingleAsync(RequestContext context, OffsetFetchRequest fetch)
    {
        List<TopicPartition>? partitions = fetch.Topics is { } topics
            ? [.. topics.SelectMany(topic => topic.PartitionIndexes.Select(
                index => new TopicPartition(topic.Name, index)))]
            : null;
        OffsetQueryResult result = await groups.FetchAsync(new OffsetQuery(
            fetch.GroupId, null, -1, partitions?.ConvertAll(partition => (partition, default(Uuid))),
            fetch.RequireStable));
        OffsetFetchResponse response = new();
        if (result.Error != ErrorCode.None)
        {
            response.ErrorCode = result.Error;
            if (context.Version >= WithGroupError)
            {
                return response;
            }

            result = new OffsetQueryResult(result.Error, [.. (partitions ?? []).Select(
                partition => new OffsetQueryResult.PartitionOffset(partition, -1, -1, "", result.Error))]);
        }

        foreach ((string topic, IEnumerable<OffsetQueryResult.PartitionOffset> offsets) in ByTopic(
            result.Offsets, fetch.Topics?.ConvertAll(static topic => (topic.Name, topic.PartitionIndexes.Count))))
        {
            response.Topics.Add(context.Counted(new OffsetFetchResponse.OffsetFetchResponseTopic
            {
                Name = topic,
                Partitions = [.. offsets.Select(offset => new OffsetFetchResponse.OffsetFetchResponsePartition
                {
                    PartitionIndex = offset.Partition.Partition,
                    CommittedOffset = offset.Offset,
                    CommittedLeaderEpoch = offset.LeaderEpoch,
                    Metadata = offset.Metadata,
                    ErrorCode = offset.Error,
                })],
            }));
        }

        return response;
    }

    private async Task<OffsetFetchResponse.OffsetFetchResponseGroup> GroupAsync(
        OffsetFetchRequest.OffsetFetchRequestGroup group, OffsetFetchRequest fetch, short version)
    {
        TopicsImage topics = image().Topics;
        OffsetFetchResponse.OffsetFetchResponseGroup response = new() { GroupId = group.GroupId };
        List<(TopicPartition Partition, Uuid TopicId)>? partitions = group.Topics is null ? null : [];
        List<(string Name, int Count)>? requested = group.Topics is null ? null : [];
        List<OffsetFetchResponse.OffsetFetchResponseTopics> unknown = [];
        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in group.Topics ?? [])
        {
            string name = topic.Name;
            if (version >= WithTopicIds)
            {
                if (!topics.TryGet(topic.TopicId, out TopicImage? known))
                {
                    unknown.Add(Unknown(topic));
                    continue;
                }

                name = known.Name;
            }

            requested!.Add((name, topic.PartitionIndexes.Count));
            partitions!.AddRange(topic.PartitionIndexes.Select(
                index => (new TopicPartition(name, index), version >= WithTopicIds ? topic.TopicId : default)));
        }

        OffsetQueryResult result = await groups.FetchAsync(
            new OffsetQuery(group.GroupId, group.MemberId, group.MemberEpoch, partitions, fetch.RequireStable)
            {
                CopiesOnly = OwnMessages.CopiesOnly.Read(fetch.UnknownTags) is true,
            });
        if (result.Error != ErrorCode.None)
        {
            response.ErrorCode = result.Error;
            return response;
        }

        bool hasActivity = OwnMessages.CommitActivity.Read(fetch.UnknownTags) is true;
        foreach ((string topic, IEnumerable<OffsetQueryResult.PartitionOffset> offsets) in
            ByTopic(result.Offsets, requested))
        {
            TopicImage? known = topics.TryGet(topic, out TopicImage? found) ? found : null;
            if (known is not null || version < WithTopicIds)
            {
                response.Topics.Add(Respond(topic, known?.Id ?? default, offsets, hasActivity));
            }
        }

        response.Topics.AddRange(unknown);
        return response;
    }

    /// <summary>Groups offsets in request order, keeping repeated and empty topics. Without a topic list, groups them
    /// by name.</summary>
    private static IEnumerable<(string Topic, IEnumerable<OffsetQueryResult.PartitionOffset> Offsets)> ByTopic(
        IReadOnlyList<OffsetQueryResult.PartitionOffset> offsets, List<(string Name, int Count)>? requested)
    {
        if (requested is null)
        {
            return offsets.GroupBy(static offset => offset.Partition.Topic)
                .Select(static topic => (topic.Key, topic.AsEnumerable()));
        }

        int next = 0;
        return requested.ConvertAll(topic =>
        {
            IEnumerable<OffsetQueryResult.PartitionOffset> own = offsets.Skip(next).Take(topic.Count);
            next += topic.Count;
            return (topic.Name, own);
        });
    }

    private static OffsetFetchResponse.OffsetFetchResponseTopics Respond(
        string name, Uuid topicId, IEnumerable<OffsetQueryResult.PartitionOffset> offsets, bool hasActivity) => new()
        {
            Name = name,
            TopicId = topicId,
            Partitions = [.. offsets.Select(offset => new OffsetFetchResponse.OffsetFetchResponsePartitions
            {
                PartitionIndex = offset.Partition.Partition,
                CommittedOffset = offset.Offset,
                CommittedLeaderEpoch = offset.LeaderEpoch,
                Metadata = offset.Metadata,
                ErrorCode = offset.Error,
                UnknownTags = hasActivity && offset.Activity is { } activity
                    ? OwnMessages.CommitActivity.Response.ToFields(activity)
                    : null,
            })],
        };

    private static OffsetFetchResponse.OffsetFetchResponseTopics Unknown(
        OffsetFetchRequest.OffsetFetchRequestTopics topic) => new()
        {
            TopicId = topic.TopicId,
            Partitions = [.. topic.PartitionIndexes.Select(
                index => new OffsetFetchResponse.OffsetFetchResponsePartitions
                {
                    PartitionIndex = index,
                    CommittedOffset = -1,
                    Metadata = "",
                    ErrorCode = ErrorCode.UnknownTopicId,
                })],
        };
}
