using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>ShareGroupHeartbeat v1 (KIP-932).</summary>
internal sealed class ShareGroupHeartbeatHandler(ShareGroupCoordinator groups, ShareGroups shares) : IFeatureHandler
{
    public bool IsEnabled => shares.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        shares.IsEnabled
            ? await groups.HeartbeatAsync((ShareGroupHeartbeatRequest)request, GroupClients.Of(context))
            : new ShareGroupHeartbeatResponse
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion),
            };
}
