using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>Validates streams heartbeats. Null means valid.</summary>
internal static class StreamsHeartbeatChecks
{
    /// <summary>The error for malformed input that Kafka's own clients never send. Kafka responds to it with
    /// UNKNOWN_SERVER_ERROR.</summary>
    public static GroupError Unexpected { get; } = new(ErrorCode.UnknownServerError, null);

    /// <summary>Validates the topic names in a topology.</summary>
    public static GroupError? CheckTopics(StreamsGroupHeartbeatRequest request)
    {
        string[] names = [.. (request.Topology?.Subtopologies ?? []).SelectMany(subtopology => subtopology.SourceTopics
            .Concat(subtopology.RepartitionSinkTopics)
            .Concat(subtopology.RepartitionSourceTopics.Select(topic => topic.Name))
            .Concat(subtopology.StateChangelogTopics.Select(topic => topic.Name)))
            .Distinct(StringComparer.Ordinal)];
        if (names.Where(TopicNames.IsInternal).ToArray() is { Length: > 0 } reserved)
        {
            return new GroupError(
                ErrorCode.StreamsInvalidTopology,
                $"Use of Kafka internal topics {string.Join(",", reserved)} in a Kafka Streams topology is "
                + "prohibited.");
        }

        return names.Where(name => !TopicNames.IsValid(name)).ToArray() is { Length: > 0 } invalid
            ? new GroupError(
                ErrorCode.StreamsInvalidTopology,
                $"Topic names {string.Join(",", invalid)} are not valid topic names.")
            : null;
    }

    public static GroupError? Check(StreamsGroupHeartbeatRequest request)
    {
        if (request.Topology?.Subtopologies.Any(subtopology => subtopology.SourceTopicRegex.Count > 0) == true)
        {
            return Invalid("Regular expressions for source topics are not supported yet.");
        }

        if (string.IsNullOrWhiteSpace(request.MemberId))
        {
            return Invalid("MemberId can't be empty.");
        }

        if (string.IsNullOrWhiteSpace(request.GroupId))
        {
            return Invalid("GroupId can't be empty.");
        }

        if (request.InstanceId is not null && string.IsNullOrWhiteSpace(request.InstanceId))
        {
            return Invalid("InstanceId can't be empty.");
        }

        if (request.RackId is not null && string.IsNullOrWhiteSpace(request.RackId))
        {
            return Invalid("RackId can't be empty.");
        }

        return request.MemberEpoch switch
        {
            0 => CheckJoin(request),
            StreamsMember.LeftEpoch when request.InstanceId is null => Invalid("InstanceId can't be null."),
            < StreamsMember.LeftEpoch => Invalid(
                $"MemberEpoch is {request.MemberEpoch}, but must be greater than or equal to -2."),
            _ => CheckTasks(request),
        };
    }

    /// <summary>Checks that the reported tasks exist in the topology.</summary>
    public static GroupError? CheckOwned(StreamsGroupHeartbeatRequest request, ConfiguredTopology topology)
    {
        foreach (StreamsGroupHeartbeatRequest.TaskIds tasks in (request.ActiveTasks ?? [])
            .Concat(request.StandbyTasks ?? []).Concat(request.WarmupTasks ?? []))
        {
            if (topology.Find(tasks.SubtopologyId) is not { } subtopology)
            {
                return Invalid($"Subtopology {tasks.SubtopologyId} does not exist in the topology.");
            }

            foreach (int partition in tasks.Partitions)
            {
                if (partition < 0 || partition >= subtopology.TaskCount)
                {
                    return Invalid(
                        $"Task {partition} for subtopology {tasks.SubtopologyId} is invalid. "
                        + $"Number of tasks for this subtopology: {subtopology.TaskCount}");
                }
            }
        }

        return null;
    }

    public static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    private static GroupError? CheckJoin(StreamsGroupHeartbeatRequest request)
    {
        if (request.RebalanceTimeoutMs == -1)
        {
            return Invalid("RebalanceTimeoutMs must be provided in first request.");
        }

        if (request.ActiveTasks is not { Count: 0 })
        {
            return Invalid("ActiveTasks must be empty when (re-)joining.");
        }

        if (request.StandbyTasks is not { Count: 0 })
        {
            return Invalid("StandbyTasks must be empty when (re-)joining.");
        }

        if (request.WarmupTasks is not { Count: 0 })
        {
            return Invalid("WarmupTasks must be empty when (re-)joining.");
        }

        if (request.Topology is null)
        {
            return Invalid("Topology must be non-null when (re-)joining.");
        }

        if (request.Topology.Subtopologies.SelectMany(subtopology => subtopology.StateChangelogTopics)
            .FirstOrDefault(topic => topic.Partitions != 0) is { } counted)
        {
            return new GroupError(
                ErrorCode.StreamsInvalidTopology,
                $"Changelog topic {counted.Name} must have an undefined partition count, but it is set to "
                + $"{counted.Partitions}.");
        }

        return HasDuplicateNames(request) ? Unexpected : null;
    }

    /// <summary>True if client tags, a subtopology's changelogs or a topic's configs have duplicate names.</summary>
    private static bool HasDuplicateNames(StreamsGroupHeartbeatRequest request) =>
        HasDuplicates((request.ClientTags ?? []).Select(static tag => tag.Key))
        || request.Topology!.Subtopologies.Exists(static subtopology =>
            HasDuplicates(subtopology.StateChangelogTopics.Select(static topic => topic.Name))
            || subtopology.StateChangelogTopics.Concat(subtopology.RepartitionSourceTopics).Any(
                static topic => HasDuplicates(topic.TopicConfigs.Select(static config => config.Key))));

    private static bool HasDuplicates(IEnumerable<string> names)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        return names.Any(name => !seen.Add(name));
    }

    private static GroupError? CheckTasks(StreamsGroupHeartbeatRequest request)
    {
        int reported = (request.ActiveTasks is null ? 0 : 1) + (request.StandbyTasks is null ? 0 : 1)
            + (request.WarmupTasks is null ? 0 : 1);
        if (reported is 1 or 2)
        {
            return Invalid("If one task-type is non-null, all must be non-null.");
        }

        return request.Topology is null ? null : Invalid("Topology can only be provided when (re-)joining.");
    }
}
