using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>Finds, validates and updates the member that sent a streams heartbeat.</summary>
internal static class StreamsMembers
{
    /// <summary>Finds the existing member for a regular or leaving heartbeat.</summary>
    public static GroupError? FindKnown(
        StreamsGroup group, StreamsGroupHeartbeatRequest request, out StreamsMember? member)
    {
        if (request.InstanceId is { } instance)
        {
            member = group.StaticMember(instance);
            return member switch
            {
                null => new GroupError(ErrorCode.UnknownMemberId, $"Instance id {instance} is unknown."),
                _ when member.Id == request.MemberId => null,
                _ => new GroupError(
                    ErrorCode.FencedInstanceId,
                    $"Static member {request.MemberId} with instance id {instance} was fenced by member {member.Id}."),
            };
        }

        return group.Members.TryGetValue(request.MemberId, out member)
            ? null
            : GroupError.UnknownMember(request.MemberId, group.Id);
    }

    /// <summary>Finds or creates a joining member. A static member may take over from
    /// <paramref name="replaced"/>.</summary>
    public static GroupError? FindJoining(
        StreamsGroup group, StreamsGroupHeartbeatRequest request, int maxSize, out StreamsMember member,
        out StreamsMember? replaced)
    {
        StreamsMember? known = group.Members.GetValueOrDefault(request.MemberId);
        StreamsMember? away = group.StaticMember(request.InstanceId);
        member = known ?? new StreamsMember(request.MemberId);
        replaced = null;

        // The owner of an instance id joins again after a lost response, or after it was fenced.
        if (away is null || (away.Id == request.MemberId && away.Epoch != StreamsMember.LeftEpoch))
        {
            return known is null && group.Members.Count >= maxSize ? GroupError.Full("streams", maxSize) : null;
        }

        if (away.Epoch != StreamsMember.LeftEpoch)
        {
            return new GroupError(
                ErrorCode.UnreleasedInstanceId,
                $"Static member {request.MemberId} with instance id {request.InstanceId} cannot join the group "
                + $"because the instance id is owned by {away.Id} member.");
        }

        replaced = away;
        member = away with { Id = request.MemberId, Epoch = 0, PreviousEpoch = 0 };
        return null;
    }

    /// <summary>Accepts the current epoch, or the previous one if a response may have been lost.</summary>
    public static GroupError? CheckEpoch(StreamsMember member, StreamsGroupHeartbeatRequest request)
    {
        int reported = request.MemberEpoch;
        if (reported == member.Epoch || (reported < member.Epoch && reported == member.PreviousEpoch
            && Owned(request) is { } owned && owned.IsPartOf(member.Assigned)))
        {
            return null;
        }

        return GroupError.Fenced("streams", reported, member.Epoch);
    }

    public static StreamsMember Update(
        StreamsMember member, StreamsGroupHeartbeatRequest request, GroupClient client) => member with
        {
            InstanceId = request.InstanceId ?? member.InstanceId,
            RackId = request.RackId ?? member.RackId,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs == -1
                ? member.RebalanceTimeoutMs
                : request.RebalanceTimeoutMs,
            TopologyEpoch = request.Topology?.Epoch ?? member.TopologyEpoch,
            ProcessId = request.ProcessId ?? member.ProcessId,
            ClientId = client.Id,
            ClientHost = client.Host,
            Endpoint = request.UserEndpoint switch
            {
                { } endpoint => new StreamsEndpoint(endpoint.Host, endpoint.Port),
                null => request.MemberEpoch == 0 ? null : member.Endpoint,
            },
            Tags = request.ClientTags is { } tags
                ? StreamsMember.NoTags.SetItems(tags.Select(tag => KeyValuePair.Create(tag.Key, tag.Value)))
                : member.Tags,
        };

    /// <summary>Returns the tasks that the member reports as owned, or null if the request omits them.</summary>
    public static TaskAssignment? Owned(StreamsGroupHeartbeatRequest request)
    {
        return request is { ActiveTasks: { } active, StandbyTasks: { } standby, WarmupTasks: { } warmup }
            ? new TaskAssignment([.. Read(active)], [.. Read(standby)], [.. Read(warmup)])
            : null;

        static IEnumerable<TaskId> Read(List<StreamsGroupHeartbeatRequest.TaskIds> tasks) =>
            tasks.SelectMany(group => group.Partitions.Select(
                partition => new TaskId(group.SubtopologyId, partition)));
    }

    /// <summary>Builds the records that move a static member's state to its new id.</summary>
    public static IEnumerable<CoordinatorRecord> Replacement(
        StreamsGroup group, StreamsMember replaced, StreamsMember member) =>
    [
        .. StreamsRecords.MemberTombstones(group.Id, replaced.Id),
        StreamsRecords.Member(group.Id, member),
        StreamsRecords.Target(
            group.Id, member.Id, group.Targets.GetValueOrDefault(replaced.Id) ?? TaskAssignment.Empty),
        StreamsRecords.Current(group.Id, member),
    ];

    /// <summary>Builds the records that remove a member and bump the epoch. An empty group needs no new
    /// assignment.</summary>
    public static List<CoordinatorRecord> Removal(StreamsGroup group, StreamsMember member)
    {
        List<CoordinatorRecord> records =
        [
            .. StreamsRecords.MemberTombstones(group.Id, member.Id),
            StreamsRecords.Epoch(
                group, group.Epoch + 1, group.MetadataHash, group.ValidatedTopologyEpoch, group.AssignmentConfigs),
        ];
        if (group.Members.Count == 1)
        {
            records.Add(StreamsRecords.TargetEpoch(group.Id, group.Epoch + 1, timestampMs: 0));
        }

        return records;
    }
}
