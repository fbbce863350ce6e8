using KRaftSharp.Broker.Handlers;
using KRaftSharp.Broker.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The rules for describing topics and the cluster. A denied name gets the same error whether or not the topic
/// exists.</summary>
internal static class MetadataAccess
{
    public static ValueTask<IApiMessage?> Metadata(RequestAccess access, MetadataRequest request)
    {
        if (request.Topics is not { } wanted || (wanted.Count == 0 && access.Version == 0))
        {
            return access.PassAsync((MetadataResponse response) =>
            {
                response.Topics.RemoveAll(topic => access.Hides(topic.Name!));
                Restrict(access, response);
            });
        }

        if (wanted.Exists(static topic => topic.Name is null || !topic.TopicId.IsZero))
        {
            return access.PassAsync((MetadataResponse response) =>
            {
                response.Topics = response.Topics.ConvertAll(topic =>
                    topic.ErrorCode == ErrorCode.None && access.Topic(AclOperation.Describe, topic.Name!) is { } denial
                        ? new() { Name = null, TopicId = topic.TopicId, ErrorCode = denial.Error }
                        : topic);
                Restrict(access, response);
            });
        }

        request.Topics = [.. wanted.DistinctBy(static topic => topic.Name)];
        bool creates = request.AllowAutoTopicCreation && access.Services.AutoCreatesTopics;
        return access.PassAllowed(
            request.Topics,
            topic => access.Topic(AclOperation.Describe, topic.Name!) ?? (creates ? Create(access, topic.Name!) : null),
            static (MetadataResponse response) => response.Topics,
            response =>
            {
                if (request.Topics.Count == 0)
                {
                    // All requested topics were denied, so the handler got an empty list. In version 0 that means all
                    // topics, which must not reach the caller.
                    response.Topics.Clear();
                }

                Restrict(access, response);
            });
    }

    public static ValueTask<IApiMessage?> DescribePartitions(
        RequestAccess access, DescribeTopicPartitionsRequest request)
    {
        bool wantsAll = request.Topics.Count == 0;
        string? first = request.Cursor?.TopicName;
        if (request.Cursor is { } cursor
            && (cursor.PartitionIndex < 0 || !(wantsAll || request.Topics.Exists(topic => topic.Name == first))))
        {
            return access.Reject(new Denial(ErrorCode.InvalidRequest));
        }

        // The handler gets only the names of the allowed topics, even if the caller asked for all. If its response were
        // filtered afterwards, the cursor for the next page could reveal the name of a denied topic.
        List<string> names = [.. (wantsAll ? access.Topics.ByName.Keys : request.Topics.Select(topic => topic.Name))
            .Distinct().Where(name => string.CompareOrdinal(name, first) >= 0)];
        var denied = RequestAccess.TakeDenied(names, name => access.Topic(AclOperation.Describe, name));
        List<DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic> errors = [];
        foreach ((string name, Denial denial) in wantsAll ? [] : denied ?? [])
        {
            errors.Add(new() { Name = name, ErrorCode = denial.Error });
        }

        if (names.Count == 0)
        {
            return new(new DescribeTopicPartitionsResponse { Topics = errors });
        }

        request.Topics = names.ConvertAll(name => new DescribeTopicPartitionsRequest.TopicRequest { Name = name });
        request.Cursor = first is not null && names.Contains(first) ? request.Cursor : null;
        return access.PassAsync((DescribeTopicPartitionsResponse response) =>
        {
            response.Topics.RemoveAll(topic => wantsAll && topic.ErrorCode == ErrorCode.UnknownTopicOrPartition);
            response.Topics.ForEach(topic => topic.TopicAuthorizedOperations =
                access.Permissions.Restrict(topic.TopicAuthorizedOperations, AclResourceType.Topic, topic.Name!));
            response.Topics.AddRange(errors);
        });
    }

    public static ValueTask<IApiMessage?> DescribeCluster(RequestAccess access)
    {
        if (access.Context.Connection.Kind == ListenerKind.Controller
            && access.Cluster(AclOperation.Alter) is { } denial)
        {
            return access.Reject(denial);
        }

        if (OwnMessages.MirrorStatus.IsIn(access.Request.UnknownTags))
        {
            access.Silent.FilterTopics(AclOperation.Describe);
        }

        return access.PassAsync((DescribeClusterResponse response) =>
            response.ClusterAuthorizedOperations = RestrictCluster(access, response.ClusterAuthorizedOperations));
    }

    private static Denial? Create(RequestAccess access, string topic) =>
        access.Topics.TryGet(topic, out _) ? null : access.CreateTopic(topic);

    private static void Restrict(RequestAccess access, MetadataResponse response)
    {
        response.ClusterAuthorizedOperations = RestrictCluster(access, response.ClusterAuthorizedOperations);
        response.Topics.ForEach(topic => topic.TopicAuthorizedOperations =
            access.Permissions.Restrict(topic.TopicAuthorizedOperations, AclResourceType.Topic, topic.Name ?? ""));
    }

    private static int RestrictCluster(RequestAccess access, int operations) =>
        operations == AuthorizedOperations.NotRequested || access.Cluster(AclOperation.Describe) is null
            ? access.Permissions.Restrict(operations, AclResourceType.Cluster, AclRule.ClusterName)
            : 0;
}
