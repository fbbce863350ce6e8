using KRaftSharp.Quorum.Metadata.Loading;

namespace KRaftSharp.Broker.Node;

/// <summary>A feature that works with a broker's replicas, and that the broker starts and stops. Some are the broker's
/// own, such as the cleaner. Others come from projects that Broker cannot reference, such as Mirror and
/// Tiering.</summary>
/// <remarks>A broker starts its parts in order, and stops them in reverse order. A dedicated controller creates the
/// parts of other projects too, but neither starts nor stops them. See "Parts from above" in
/// docs/internals/design.md.</remarks>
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
