namespace KRaftSharp.Quorum.Transport;

/// <summary>The report of a process whose pulses, the frequent heartbeats between nodes, no longer reach a majority of
/// the voters. The controller can then fence it, and the quorum can replace it as leader. Its epochs distinguish it
/// from a later process with the same node id. See docs/internals/quorum.md.</summary>
/// <param name="BrokerEpoch">The epoch of its broker registration, or -1.</param>
/// <param name="LeaderEpoch">The epoch in which it led the quorum, or -1.</param>
/// <param name="SinceMs">Any other message from it after this monotonic time proves that it runs.</param>
public readonly record struct SilentNode(int NodeId, long BrokerEpoch, int LeaderEpoch, long SinceMs)
{
    /// <summary>The silence timeout that it has exceeded.</summary>
    public int TimeoutMs { get; init; }

    /// <summary>True if most brokers fell silent with it, which points to the network or to the voters.</summary>
    public bool IsOneOfMany { get; init; }

    /// <summary>The brokers whose latest pulses are missing. They should not take over its partitions.</summary>
    public IReadOnlyCollection<int> Unheard { get => field ?? []; init; }
}
