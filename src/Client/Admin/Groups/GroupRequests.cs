using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Helpers for group requests and responses.</summary>
internal static class GroupRequests
{
    /// <summary>The LeaveGroup versions that take a list of members (KIP-345).</summary>
    public static VersionRange BatchLeaveVersions => new(3, short.MaxValue);

    public static string NameOf(GroupType type) => type switch
    {
        GroupType.Consumer => "consumer",
        GroupType.Share => "share",
        GroupType.Streams => "streams",
        _ => "classic",
    };

    /// <summary>Converts a ListGroups response. Versions before 5 have no group type.</summary>
    public static List<GroupListing> Listings(ListGroupsResponse response, int brokerId) =>
        [.. response.Groups.Select(group => new GroupListing(
            group.GroupId, Parse(group.GroupType), group.GroupState, group.ProtocolType, brokerId))];

    /// <summary>Returns the route to the brokers that have listed the groups.</summary>
    public static CoordinatorRoute RouteOf(AdminCalls calls, IEnumerable<GroupListing> groups)
    {
        CoordinatorRoute route = new(calls.Cluster, CoordinatorKind.Group);
        foreach (GroupListing group in groups)
        {
            route.Assume(group.Id, group.CoordinatorId);
        }

        return route;
    }

    /// <summary>Returns a group of which only the id is known.</summary>
    public static GroupListing Unlisted(string id) => new(id, GroupType.Unknown, "", "", CoordinatorId: -1);

    private static GroupType Parse(string name) =>
        Enum.TryParse(name, ignoreCase: true, out GroupType type) ? type : GroupType.Unknown;
}
