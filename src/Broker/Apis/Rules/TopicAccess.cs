using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The controller's rules for creating, growing and deleting topics. As in Kafka, a malformed item gets
/// INVALID_REQUEST even if it is denied.</summary>
internal static class TopicAccess
{
    private static readonly Denial Duplicate = new(ErrorCode.InvalidRequest, "Duplicate topic name.");
    private static readonly Denial NotCreatable = Denial.Topic with { Message = "Authorization failed." };
    private static readonly Denial Reserved =
        new(ErrorCode.InvalidRequest, "Creation of internal topic __cluster_metadata is prohibited.");

    public static ValueTask<IApiMessage?> Create(RequestAccess access, CreateTopicsRequest request)
    {
        var byName = request.Topics.ToLookup(static topic => topic.Name);
        IEnumerable<string> names = byName.Select(static same => same.Key);
        HashSet<string> denied = access.Silent.Cluster(AclOperation.Create) is null
            ? []
            : Denied(access, AclOperation.Create, names);
        HashSet<string> withoutConfigs = Denied(access.Silent, AclOperation.DescribeConfigs, names);
        return access.PassAllowed(
            request.Topics,
            topic => topic.Name switch
            {
                var name when !denied.Contains(name) => null,
                var name when byName[name].Count() > 1 => Duplicate,
                "__cluster_metadata" => Reserved,
                _ => NotCreatable,
            },
            static (CreateTopicsResponse response) => response.Topics,
            response =>
            {
                foreach (CreateTopicsResponse.CreatableTopicResult topic in response.Topics.Where(
                    topic => topic.ErrorCode == ErrorCode.None && withoutConfigs.Contains(topic.Name)))
                {
                    topic.TopicConfigErrorCode = (short)ErrorCode.TopicAuthorizationFailed;
                    topic.NumPartitions = topic.ReplicationFactor = -1;
                    topic.Configs = [];
                }
            });
    }

    public static ValueTask<IApiMessage?> CreatePartitions(RequestAccess access, CreatePartitionsRequest request)
    {
        var byName = request.Topics.ToLookup(static topic => topic.Name);
        return access.PassAllowed(
            request.Topics,
            topic => byName[topic.Name].Count() > 1 ? Duplicate : access.Topic(AclOperation.Alter, topic.Name),
            static (CreatePartitionsResponse response) => response.Results);
    }

    public static ValueTask<IApiMessage?> Delete(RequestAccess access, DeleteTopicsRequest request)
    {
        if (!access.Services.DeletesTopics)
        {
            return access.Reject(
                new Denial(access.Version < 3 ? ErrorCode.InvalidRequest : ErrorCode.TopicDeletionDisabled));
        }

        if (access.Silent.Cluster(AclOperation.Delete) is null)
        {
            return access.Pass();
        }

        TopicsImage topics = access.Topics;
        var items = request.Topics.Select(static topic => (topic.Name, Id: topic.TopicId))
            .Concat(request.TopicNames.Select(static name => (Name: (string?)name, Id: Uuid.Zero)))
            .ToLookup(static item => item);
        string[] names = [.. items.Select(same => NameOf(same.Key.Name, same.Key.Id)).OfType<string>()];
        HashSet<string> hidden = Denied(access, AclOperation.Describe, names);
        HashSet<string> denied = Denied(access, AclOperation.Delete, names);
        if (request.TimeoutMs <= 0)
        {
            return access.Reject(new Denial(ErrorCode.RequestTimedOut));
        }

        return request.Topics.Count == 0
            ? access.PassAllowed(
                request.TopicNames, name => Check(name, Uuid.Zero)?.WithMessage(),
                static (DeleteTopicsResponse response) => response.Responses)
            : access.PassAllowed(
                request.Topics, CheckAndName, static (DeleteTopicsResponse response) => response.Responses);

        string? NameOf(string? name, Uuid id) => name ?? (topics.TryGet(id, out TopicImage? topic) ? topic.Name : null);

        Denial? Check(string? name, Uuid id) => NameOf(name, id) switch
        {
            _ when (name is null) == id.IsZero || items[(name, id)].Count() > 1 => new Denial(ErrorCode.InvalidRequest),
            null => Denial.UnknownTopicId,
            _ when name is not null && hidden.Contains(name) => Denial.Topic,
            var known when !denied.Contains(known) => null,
            var known => topics.TryGet(known, out _) ? Denial.Topic : new Denial(ErrorCode.UnknownTopicOrPartition),
        };

        // The error for an id has the topic's name only if the caller may describe the topic.
        Denial? CheckAndName(DeleteTopicsRequest.DeleteTopicState topic)
        {
            Denial? denial = Check(topic.Name, topic.TopicId);
            if (denial == Denial.Topic && NameOf(topic.Name, topic.TopicId) is { } name && !hidden.Contains(name))
            {
                topic.Name = name;
            }

            return denial?.WithMessage();
        }
    }

    private static HashSet<string> Denied(RequestAccess access, AclOperation operation, IEnumerable<string> topics) =>
        [.. topics.Where(topic => access.Topic(operation, topic) is not null)];
}
