using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Subscription;

/// <summary>Withholds metadata from the replicas until it contains the registration of this process.</summary>
/// <remarks>Say a leader loses power, and with it the unflushed end of its log. After the restart, it first replays old
/// metadata, which still names it as the leader. If it acted on that, it would lead with records missing. The
/// controller has dealt with the restart by the time that it writes the new registration, so the replicas begin there,
/// with the whole image as one change.</remarks>
internal sealed class RegistrationGate(int brokerId, Uuid incarnationId, IMetadataSubscriber replicas)
    : IMetadataSubscriber
{
    private bool _isOpen;

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (_isOpen)
        {
            replicas.OnMetadataUpdate(delta, image);
        }
        else if (image.Cluster.Broker(brokerId)?.IncarnationId == incarnationId)
        {
            _isOpen = true;
            replicas.OnMetadataUpdate(MetadataDelta.Between(MetadataImage.Empty, image), image);
        }
    }
}
