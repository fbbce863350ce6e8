using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Offsets;

/// <summary>AlterShareGroupOffsets v0 (KIP-932): sets the start offsets of an empty share group.</summary>
internal sealed class AlterShareGroupOffsetsHandler(ShareGroupOffsets offsets, ShareGroups shares) : IFeatureHandler
{
    public bool IsEnabled => shares.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        shares.IsEnabled
            ? await offsets.AlterAsync((AlterShareGroupOffsetsRequest)request)
            : new AlterShareGroupOffsetsResponse
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion),
            };
}
