using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Coordination;

/// <summary>Reads the responses with which a coordinator manages the members of a group.</summary>
internal static class MemberResponses
{
    public static ErrorCode ErrorOf(IApiMessage? response) => response switch
    {
        JoinGroupResponse join => join.ErrorCode,
        SyncGroupResponse sync => sync.ErrorCode,
        HeartbeatResponse heartbeat => heartbeat.ErrorCode,
        LeaveGroupResponse leave => leave.ErrorCode,
        ConsumerGroupHeartbeatResponse heartbeat => heartbeat.ErrorCode,
        ShareGroupHeartbeatResponse heartbeat => heartbeat.ErrorCode,
        _ => ErrorCode.None,
    };
}
