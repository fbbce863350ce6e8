using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Subscription;

/// <summary>Withholds metadata from the replicas until it contains the registration of this incarnation. Older metadata
/// may still name this broker as a leader, although a power failure has removed the end of its log.</summary>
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
