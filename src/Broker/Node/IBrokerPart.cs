using KRaftSharp.Quorum.Metadata.Loading;

namespace KRaftSharp.Broker.Node;

/// <summary>A feature that stands on a broker's replicas: one of its own, such as the cleaner, or one that a project
/// above Broker adds, such as mirrors.</summary>
/// <remarks>A broker starts its parts in order, and stops them in reverse order. A dedicated controller creates the
/// parts from above too, but neither starts nor stops them.</remarks>
internal interface IBrokerPart
{
    /// <summary>Called before the node has metadata. A subscriber that is added here gets each image after the
    /// replicas.</summary>
    void Start(MetadataLoader loader)
    {
    }

    /// <summary>Called after the handover of leadership, while the replicas and their logs are still open.</summary>
    Task StopAsync();
}

/// <summary>Creates a part, which may add handlers and observers. Returns null if this node does not need it.</summary>
internal delegate IBrokerPart? PartFactory(PartServices services);
