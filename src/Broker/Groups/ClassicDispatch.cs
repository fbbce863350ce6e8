using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Groups.Streams;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups;

/// <summary>Routes the requests of the classic protocol (JoinGroup, SyncGroup, Heartbeat, LeaveGroup) by the type of
/// their group.</summary>
/// <remarks>A consumer group can have classic members while an application changes from one protocol to the other.
/// Their requests go to <see cref="ClassicMemberRequests"/>.</remarks>
internal static class ClassicDispatch
{
    public static CoordinatorDecision Join(
        GroupShard shard, JoinGroupRequest request, GroupClient client, DeferredResponse<JoinGroupResponse> deferred)
    {
        shard.Events.NoteRequest(client.User, request.Reason);
        Group? found = shard.Find(request.GroupId);
        if (found is ConsumerGroup { IsEmpty: false } consumers)
        {
            return shard.ClassicMembers.Join(consumers, request, client, deferred);
        }

        if (found is (ConsumerGroup or StreamsGroup) and { IsEmpty: true } empty && request.MemberId.Length == 0)
        {
            ClassicGroup fresh = shard.Replace(empty);
            fresh.EpochTimestampMs = empty.EpochTimestampMs;
            CoordinatorDecision joined = shard.Joins.Join(fresh, isNewGroup: true, request, client, deferred);
            return joined with { Records = [.. empty.Tombstones(), .. joined.Records] };
        }

        bool isNew = found is null && request.MemberId.Length == 0;
        if (isNew)
        {
            found = shard.Create(request.GroupId);
        }

        if (found is ClassicGroup group)
        {
            return shard.Joins.Join(group, isNew, request, client, deferred);
        }

        deferred.Set(ClassicResponses.JoinError(
            found is null or ConsumerGroup or StreamsGroup { IsEmpty: true }
                ? ErrorCode.UnknownMemberId
                : ErrorCode.InconsistentGroupProtocol,
            request.MemberId));
        return CoordinatorDecision.Nothing;
    }

    public static CoordinatorDecision Sync(
        GroupShard shard, SyncGroupRequest request, DeferredResponse<SyncGroupResponse> deferred)
    {
        switch (shard.Find(request.GroupId))
        {
            case ClassicGroup group:
                return shard.Requests.Sync(group, request, deferred);
            case ConsumerGroup consumers:
                return shard.ClassicMembers.Sync(consumers, request, deferred);
            default:
                deferred.Set(ClassicResponses.SyncError(ErrorCode.UnknownMemberId));
                return CoordinatorDecision.Nothing;
        }
    }

    public static CoordinatorDecision Heartbeat(
        GroupShard shard, HeartbeatRequest request, DeferredResponse<HeartbeatResponse> deferred)
    {
        Group? found = shard.Find(request.GroupId);
        if (found is ConsumerGroup consumers)
        {
            return shard.ClassicMembers.Heartbeat(consumers, request, deferred);
        }

        deferred.Set(new HeartbeatResponse
        {
            ErrorCode = found is ClassicGroup group
                ? shard.Requests.Heartbeat(group, request)
                : ErrorCode.UnknownMemberId,
        });
        return CoordinatorDecision.Nothing;
    }

    public static CoordinatorDecision Leave(
        GroupShard shard, LeaveGroupRequest request, DeferredResponse<LeaveGroupResponse> deferred)
    {
        Group? found = shard.Find(request.GroupId);
        if (found is ConsumerGroup consumers)
        {
            return shard.ClassicMembers.Leave(consumers, request, deferred);
        }

        LeaveGroupResponse response = new();
        if (found is ClassicGroup group)
        {
            return shard.Requests.Leave(group, request, response) with { Committed = () => deferred.Set(response) };
        }

        response.Members.AddRange(request.Members.Select(member => new LeaveGroupResponse.MemberResponse
        {
            MemberId = member.MemberId,
            GroupInstanceId = member.GroupInstanceId,
            ErrorCode = ErrorCode.UnknownMemberId,
        }));
        return deferred.AfterPendingWrites(response);
    }
}
