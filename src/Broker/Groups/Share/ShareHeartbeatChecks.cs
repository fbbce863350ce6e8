using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>Validates a share heartbeat without the group's state. Null means valid.</summary>
internal static class ShareHeartbeatChecks
{
    private const int MaxMemberIdLength = 36;

    /// <summary>True if the id is neither empty nor longer than a UUID, which is what clients generate as their member
    /// id.</summary>
    public static bool IsMemberId(string? memberId) => memberId is { Length: > 0 and <= MaxMemberIdLength };

    public static GroupError? Check(ShareGroupHeartbeatRequest request)
    {
        if (!IsMemberId(request.MemberId))
        {
            return new GroupError(ErrorCode.InvalidRequest, null);
        }

        if (string.IsNullOrWhiteSpace(request.MemberId))
        {
            return Invalid("MemberId can't be empty.");
        }

        if (string.IsNullOrWhiteSpace(request.GroupId))
        {
            return Invalid("GroupId can't be empty.");
        }

        if (request.RackId is { } rackId && string.IsNullOrWhiteSpace(rackId))
        {
            return Invalid("RackId can't be empty.");
        }

        return request.MemberEpoch switch
        {
            0 when request.SubscribedTopicNames is not { Count: > 0 } =>
                Invalid("SubscribedTopicNames must be set in first request."),
            < ShareMember.LeaveEpoch => Invalid("MemberEpoch is invalid."),
            _ => null,
        };
    }

    private static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);
}
