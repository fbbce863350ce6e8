using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>Routes a shard's streams requests to their group, and creates the group if needed.</summary>
internal sealed class StreamsRequests(
    GroupServices services, ShardTimers timers, Func<string, Group?> find, GroupEvents events)
{
    private readonly StreamsHeartbeats _heartbeats = new(services, timers, id => find(id) as StreamsGroup, events);

    /// <summary>Handles a heartbeat that passed <see cref="StreamsHeartbeatChecks"/>.</summary>
    public CoordinatorDecision Heartbeat(
        StreamsGroupHeartbeatRequest request, GroupClient client, DeferredResponse<StreamsHeartbeatResult> deferred)
    {
        Group? found = find(request.GroupId);
        bool isJoining = request.MemberEpoch == 0;
        if (found is StreamsGroup known)
        {
            return request.MemberEpoch < 0
                ? _heartbeats.Leave(known, request, deferred)
                : _heartbeats.Heartbeat(known, request, client, deferred);
        }

        if (!isJoining || found is not (null or ClassicGroup { IsEmpty: true }))
        {
            string kind = request.MemberEpoch < 0 ? "Group" : "Streams group";
            string message = found is null
                ? $"{kind} {request.GroupId} not found."
                : $"Group {request.GroupId} is not a streams group.";
            return deferred.AfterPendingWrites(StreamsHeartbeatResult.Failed(ErrorCode.GroupIdNotFound, message));
        }

        // An empty classic group is replaced. Its offsets are kept.
        CoordinatorDecision decision =
            _heartbeats.Heartbeat(new StreamsGroup(request.GroupId), request, client, deferred);
        return found is not null && decision.HasWrites
            ? decision with { Records = [.. found.Tombstones(), .. decision.Records] }
            : decision;
    }

    public StreamsGroupDescribeResponse.DescribedGroup Describe(string groupId) => find(groupId) switch
    {
        StreamsGroup group => StreamsDescriptions.Of(group),
        var other => new StreamsGroupDescribeResponse.DescribedGroup
        {
            GroupId = groupId,
            ErrorCode = ErrorCode.GroupIdNotFound,
            ErrorMessage = other is null ? $"Group {groupId} not found." : $"Group {groupId} is not a streams group.",
        },
    };

    public void Resume(StreamsGroup group) => _heartbeats.Resume(group);
}
