using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Membership;

/// <summary>Registers this controller with the active one (KIP-919) whenever the metadata does not show it.</summary>
internal sealed class ControllerRegistrar(
    NodeConfig config, Uuid incarnationId, ControllerChannel controller, ConditionBoard conditions,
    Action<Exception> onFatalError) : IMetadataSubscriber
{
    private const string Work = "controller's registration";

    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(10);

    private readonly Strand _strand = new() { OnFatalError = onFatalError };
    private readonly ControllerIdConflict _conflict = new(incarnationId);
    private bool _isInFlight;

    public bool IsRegisteredIn(MetadataImage image) =>
        image.Cluster.Controllers.GetValueOrDefault(config.NodeId)?.IncarnationId == incarnationId;

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) => _strand.Post(() =>
    {
        if (_conflict.IsProven)
        {
            return;
        }

        _conflict.Observe(image.Cluster.Controllers.GetValueOrDefault(config.NodeId)?.IncarnationId);
        if (_conflict.IsProven)
        {
            onFatalError(new NodeConfigException($"node.id {config.NodeId} is taken: a controller that was started "
                + "earlier keeps registering with it. Stop that controller or give this one an unused node.id."));
        }
        else if (IsRegisteredIn(image))
        {
            conditions.ReportControllerRequest(Work, ErrorCode.None); // The response may have been lost.
        }
        else if (!_isInFlight
            && image.Features.HasMetadataVersion
            && image.Features.MetadataVersion.IsControllerRegistrationSupported)
        {
            _isInFlight = true;
            controller.Send(Registration(), ControllerRegistrationRequest.HighestVersion, SendTimeout, response =>
            {
                using (response)
                {
                    ErrorCode? error = (response.Response as ControllerRegistrationResponse)?.ErrorCode;
                    conditions.ReportControllerRequest(Work, (Enum?)error ?? response.Status);

                    // After a failure, the next metadata update retries. Updates arrive twice a second.
                    _strand.Post(() => _isInFlight = false);
                }
            });
        }
    });

    private ControllerRegistrationRequest Registration()
    {
        ControllerRegistrationRequest request = new()
        {
            ControllerId = config.NodeId,
            IncarnationId = incarnationId,
        };
        foreach (ListenerAddress listener in config.AdvertisedListeners)
        {
            if (config.IsControllerListener(listener.Name))
            {
                request.Listeners.Add(new ControllerRegistrationRequest.Listener
                {
                    Name = listener.Name,
                    Host = listener.Host,
                    Port = (ushort)listener.Port,
                    SecurityProtocol = config.ProtocolNumberOf(listener.Name),
                });
            }
        }

        foreach (FeatureDefinition feature in KnownFeatures.All)
        {
            request.Features.Add(new ControllerRegistrationRequest.Feature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.Supported.Min,
                MaxSupportedVersion = feature.Supported.Max,
            });
        }

        return request;
    }
}
