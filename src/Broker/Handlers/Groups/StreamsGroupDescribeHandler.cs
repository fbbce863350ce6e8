using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>StreamsGroupDescribe v0-1 (KIP-1071). New in v1: assignors and topology descriptions, which this broker
/// does not store.</summary>
internal sealed class StreamsGroupDescribeHandler(StreamsCoordinator groups) : IFeatureHandler
{
    public bool IsEnabled => groups.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var describe = (StreamsGroupDescribeRequest)request;
        StreamsGroupDescribeResponse response = new();
        foreach (string groupId in describe.GroupIds)
        {
            StreamsGroupDescribeResponse.DescribedGroup described =
                await groups.DescribeAsync(groupId, describe.IncludeTopologyDescription);
            if (describe.IncludeAuthorizedOperations && described.ErrorCode == ErrorCode.None)
            {
                described.AuthorizedOperations = AuthorizedOperations.OfGroup;
            }

            response.Groups.Add(context.Counted(described));
        }

        return response;
    }
}
