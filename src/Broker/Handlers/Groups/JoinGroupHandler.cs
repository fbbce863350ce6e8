using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>JoinGroup v0-9. New in v1: rebalance timeout; v4: MEMBER_ID_REQUIRED (KIP-394); v5: static members
/// (KIP-345); v7: protocol type in the response; v8: reasons; v9: skipped assignment (KIP-814).</summary>
internal sealed class JoinGroupHandler(GroupCoordinator groups) : IRequestHandler
{
    private const short WithNullProtocol = 7;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        JoinGroupResponse response = await groups.JoinAsync((JoinGroupRequest)request, GroupClients.Of(context));
        if (context.Version >= WithNullProtocol && response.ErrorCode != ErrorCode.None)
        {
            response.ProtocolName = null;
        }

        return response;
    }
}
