using System.Collections.Immutable;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>Builds StreamsGroupHeartbeat responses.</summary>
/// <param name="isKnown">True if the group existed before this heartbeat. The shard builds a new group again from its
/// records, so the endpoint epoch in this object's in-memory state is lost, and is not sent.</param>
internal sealed class StreamsResponses(
    StreamsGroup group, bool isKnown, StreamsGroupOptions options, TopicsImage topics)
{
    private const short ClientTagsVersion = 1;

    public StreamsGroupHeartbeatResponse Of(StreamsHeartbeatContext context, StreamsMember next, short version)
    {
        StreamsGroupHeartbeatResponse response = new()
        {
            MemberId = next.Id,
            MemberEpoch = next.Epoch,
            HeartbeatIntervalMs = options.HeartbeatIntervalMs,
            TaskOffsetIntervalMs = options.TaskOffsetIntervalMs,
            AcceptableRecoveryLag = options.AcceptableRecoveryLag,
            Status = context.Statuses,
        };
        bool hasOtherTasks = !context.Before.Assigned.Equals(next.Assigned);
        if (context.SendsTasks)
        {
            response.ActiveTasks = Write([.. next.Assigned.Active.Keys]);
            response.StandbyTasks = Write(next.Assigned.Standby);
            response.WarmupTasks = Write(next.Assigned.Warmup);
        }

        AddEndpoints(response, context, next, hasOtherTasks);
        if (context.Topology!.Error is { } error)
        {
            context.AddStatus(error.Status, error.Detail);
        }

        if (group.Soft.ShutdownRequestedBy is { } requester)
        {
            context.AddStatus(
                StreamsStatus.ShutdownApplication,
                $"Streams group member {requester} encountered a fatal error and requested a shutdown for the entire "
                + "application.");
        }

        string[] missing = [.. options.RequiredTags.Where(tag => !next.Tags.ContainsKey(tag))];
        if (version >= ClientTagsVersion && missing.Length > 0)
        {
            context.AddStatus(
                StreamsStatus.MissingClientTags,
                $"Missing required client tags for rack-aware standby assignment: [{string.Join(", ", missing)}]. "
                + "Configure them via 'client.tag.<tagKey>' in your Streams config.");
        }

        return response;
    }

    private void AddEndpoints(
        StreamsGroupHeartbeatResponse response, StreamsHeartbeatContext context, StreamsMember next, bool hasOtherTasks)
    {
        if (context.Before.Endpoint != next.Endpoint || (hasOtherTasks && next.Endpoint is not null))
        {
            group.Soft.EndpointEpoch++;
        }

        if (group.Soft.EndpointEpoch != context.Request.EndpointInformationEpoch)
        {
            response.PartitionsByUserEndpoint =
            [
                .. group.Members.Values.Where(member => member.Id != next.Id && member.Id != context.Replaced?.Id)
                    .Append(next).Where(member => member.Endpoint is not null).Select(Describe),
            ];
        }

        if (isKnown)
        {
            response.EndpointInformationEpoch = group.Soft.EndpointEpoch;
        }
    }

    private StreamsGroupHeartbeatResponse.EndpointToPartitions Describe(StreamsMember member) => new()
    {
        UserEndpoint = new StreamsGroupHeartbeatResponse.Endpoint
        {
            Host = member.Endpoint!.Host,
            Port = member.Endpoint.Port,
        },
        ActivePartitions = Partitions(member.Assigned.Active.Keys),
        StandbyPartitions = Partitions(member.Assigned.Standby.Union(member.Assigned.Warmup)),
    };

    /// <summary>The partitions that tasks read.</summary>
    private List<StreamsGroupHeartbeatResponse.TopicPartition> Partitions(IEnumerable<TaskId> tasks) =>
    [
        .. from ofSubtopology in tasks.GroupBy(task => task.Subtopology)
           from source in @group.Soft.Topology?.Find(ofSubtopology.Key)?.AllSources ?? []
           let count = topics.TryGet(source, out TopicImage? topic) ? topic.Partitions.Count : 0
           let partitions = ofSubtopology.Select(task => task.Partition).Where(partition => partition < count).ToList()
           where partitions.Count > 0
           select new StreamsGroupHeartbeatResponse.TopicPartition { Topic = source, Partitions = partitions },
    ];

    private static List<StreamsGroupHeartbeatResponse.TaskIds> Write(ImmutableSortedSet<TaskId> tasks) =>
        [.. tasks.GroupBy(task => task.Subtopology).Select(ofSubtopology => new StreamsGroupHeartbeatResponse.TaskIds
        {
            SubtopologyId = ofSubtopology.Key,
            Partitions = [.. ofSubtopology.Select(task => task.Partition)],
        })];
}
