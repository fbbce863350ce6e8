using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>DeleteGroups v0-3. New in v3: error messages.</summary>
internal sealed class DeleteGroupsHandler(GroupAdmin groups) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        DeleteGroupsResponse response = new();
        foreach (string groupId in ((DeleteGroupsRequest)request).GroupsNames.Distinct(StringComparer.Ordinal))
        {
            response.Results.Add(new DeleteGroupsResponse.DeletableGroupResult
            {
                GroupId = groupId,
                ErrorCode = await groups.DeleteAsync(groupId),
            });
        }

        return response;
    }
}
