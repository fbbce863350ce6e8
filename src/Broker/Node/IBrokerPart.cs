namespace KRaftSharp.Broker.Node;

/// <summary>A feature that a project above Broker adds to a node, such as mirrors or tiered storage.</summary>
/// <remarks>A broker starts its parts in the order of their factories, and stops them in reverse order. A dedicated
/// controller creates its parts too, but neither starts nor stops them.</remarks>
internal interface IBrokerPart
{
    /// <summary>Called before the node has metadata. A subscriber that is added here gets each image after the
    /// replicas.</summary>
    void Start();

    /// <summary>Called after the handover of leadership, while the replicas and their logs are still open.</summary>
    Task StopAsync();
}

/// <summary>Creates a part, which may add handlers and observers. Returns null if this node does not need it.</summary>
internal delegate IBrokerPart? PartFactory(PartServices services);
