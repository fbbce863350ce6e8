using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>DescribeGroups v0-6. New in v3: authorized operations; v4: instance ids; v6: an error for missing groups.
/// </summary>
internal sealed class DescribeGroupsHandler(GroupAdmin groups) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var describe = (DescribeGroupsRequest)request;
        DescribeGroupsResponse response = new();
        foreach (string groupId in describe.Groups)
        {
            DescribeGroupsResponse.DescribedGroup described = await groups.DescribeAsync(groupId, context.Version);
            if (describe.IncludeAuthorizedOperations && described.ErrorCode == ErrorCode.None)
            {
                described.AuthorizedOperations = Handlers.AuthorizedOperations.OfGroup;
            }

            response.Groups.Add(context.Counted(described));
        }

        return response;
    }
}
