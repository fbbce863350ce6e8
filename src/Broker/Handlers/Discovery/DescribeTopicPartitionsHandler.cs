using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Discovery;

/// <summary>DescribeTopicPartitions v0 (KIP-966): pages of topics, sorted by name.</summary>
internal sealed class DescribeTopicPartitionsHandler(Func<MetadataImage> image, int maxPartitions) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        new(Respond(context, (DescribeTopicPartitionsRequest)request));

    private DescribeTopicPartitionsResponse Respond(RequestContext context, DescribeTopicPartitionsRequest request)
    {
        ListenerView view = new(image(), context.ListenerName);
        if (Validate(request) is { } error)
        {
            return Reject(request, error);
        }

        DescribeTopicPartitionsResponse response = new();
        IEnumerable<string> names = request.Topics.Count > 0
            ? request.Topics.Select(topic => topic.Name).Distinct().Order(StringComparer.Ordinal)
            : view.Image.Topics.ByName.Keys;
        string? startTopic = request.Cursor?.TopicName;
        int left = Math.Max(1, Math.Min(maxPartitions, request.ResponsePartitionLimit));
        foreach (string name in names)
        {
            if (string.CompareOrdinal(name, startTopic) < 0)
            {
                continue;
            }

            int firstPartition = name == startTopic ? Math.Max(0, request.Cursor!.PartitionIndex) : 0;
            if (left == 0)
            {
                response.NextCursor = CursorAt(name, firstPartition);
                break;
            }

            if (!view.Image.Topics.TryGet(name, out TopicImage? topic))
            {
                if (request.Topics.Count > 0)
                {
                    response.Topics.Add(Missing(name));
                }

                continue;
            }

            if (AddTopic(response, view, topic, firstPartition, ref left) is { } nextPartition)
            {
                response.NextCursor = CursorAt(name, nextPartition);
                break;
            }
        }

        return response;
    }

    private static DescribeTopicPartitionsResponse.Cursor CursorAt(string topic, int partition) =>
        new() { TopicName = topic, PartitionIndex = partition };

    private static DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic Missing(string name) => new()
    {
        ErrorCode = TopicNames.IsValid(name) ? ErrorCode.UnknownTopicOrPartition : ErrorCode.InvalidTopic,
        Name = name,
        IsInternal = TopicNames.IsInternal(name),
        TopicAuthorizedOperations = AuthorizedOperations.OfTopic,
    };

    /// <summary>Rejects an invalid cursor. Without a cursor, an empty name fails all topics, as in Kafka.</summary>
    private static ErrorCode? Validate(DescribeTopicPartitionsRequest request)
    {
        if (request.Cursor is null && request.Topics.Exists(topic => topic.Name.Length == 0))
        {
            return ErrorCode.UnknownServerError;
        }

        bool isPossible = request.Cursor is not { } cursor
            || (cursor.PartitionIndex >= 0 && (request.Topics.Count == 0
                || request.Topics.Exists(topic => topic.Name == cursor.TopicName)));
        return isPossible ? null : ErrorCode.InvalidRequest;
    }

    private static DescribeTopicPartitionsResponse Reject(DescribeTopicPartitionsRequest request, ErrorCode error)
    {
        DescribeTopicPartitionsResponse response = new();
        foreach (DescribeTopicPartitionsRequest.TopicRequest topic in request.Topics)
        {
            response.Topics.Add(new DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic
            {
                ErrorCode = error,
                Name = topic.Name,
            });
        }

        return response;
    }

    /// <summary>Adds a topic. Returns the next partition if the page is full, or null if the topic is
    /// complete.</summary>
    private static int? AddTopic(
        DescribeTopicPartitionsResponse response, ListenerView view, TopicImage topic, int firstPartition, ref int left)
    {
        DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic described = new()
        {
            Name = topic.Name,
            TopicId = topic.Id,
            IsInternal = TopicNames.IsInternal(topic.Name),
            TopicAuthorizedOperations = AuthorizedOperations.OfTopic,
        };
        response.Topics.Add(described);
        foreach ((int index, PartitionRegistration partition) in topic.Partitions)
        {
            if (index < firstPartition)
            {
                continue;
            }

            if (left == 0)
            {
                return index;
            }

            left--;
            PartitionView state = view.Partition(partition, namesMissingListener: true, hidesUnreachable: false);
            described.Partitions.Add(new DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition
            {
                ErrorCode = state.Error,
                PartitionIndex = index,
                LeaderId = state.Leader,
                LeaderEpoch = partition.LeaderEpoch,
                ReplicaNodes = state.Replicas,
                IsrNodes = state.Isr,
                EligibleLeaderReplicas = [.. partition.Elr],
                LastKnownElr = [.. partition.LastKnownElr],
                OfflineReplicas = state.Offline,
            });
        }

        return null;
    }
}
