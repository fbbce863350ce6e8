using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>StreamsGroupTopologyDescriptionUpdate v0. The API needs a Java plugin, so this broker responds like Kafka
/// without one.</summary>
internal sealed class StreamsGroupTopologyDescriptionUpdateHandler(StreamsCoordinator groups) : IFeatureHandler
{
    public bool IsEnabled => groups.IsEnabled;

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        new(new StreamsGroupTopologyDescriptionUpdateResponse
        {
            ErrorCode = ErrorCode.UnsupportedVersion,
            ErrorMessage = groups.IsEnabled
                ? "The broker has no streams group topology description plugin configured."
                : ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion),
        });
}
