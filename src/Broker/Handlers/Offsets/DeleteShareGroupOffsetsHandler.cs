using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Offsets;

/// <summary>DeleteShareGroupOffsets v0 (KIP-932): deletes an empty share group's offsets for some topics.</summary>
internal sealed class DeleteShareGroupOffsetsHandler(ShareGroupOffsets offsets, ShareGroups shares) : IFeatureHandler
{
    public bool IsEnabled => shares.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        shares.IsEnabled
            ? await offsets.DeleteAsync((DeleteShareGroupOffsetsRequest)request)
            : new DeleteShareGroupOffsetsResponse
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion),
            };
}
