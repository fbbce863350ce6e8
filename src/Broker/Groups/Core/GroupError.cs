using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The error code and message of a rejected group request.</summary>
internal sealed record GroupError(ErrorCode Error, string? Message)
{
    public static GroupError UnknownMember(string memberId, string groupId) =>
        new(ErrorCode.UnknownMemberId, $"Member {memberId} is not a member of group {groupId}.");

    public static GroupError Full(string type, int limit) =>
        new(ErrorCode.GroupMaxSizeReached, $"The {type} group has reached its maximum capacity of {limit} members.");

    public static GroupError Fenced(string type, int reported, int known) => new(
        ErrorCode.FencedMemberEpoch,
        $"The {type} group member has a {(reported > known ? "greater" : "smaller")} member epoch ({reported}) than "
        + $"the one known by the group coordinator ({known}). The member must abandon all its partitions and rejoin.");
}
