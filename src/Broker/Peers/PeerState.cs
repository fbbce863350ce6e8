using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>A node's view of another's clock: one row of the table of <see cref="PeerWatch"/>.</summary>
internal sealed record PeerState(int Node)
{
    /// <summary>The node's time minus this node's monotonic time, or null if it has not told its time.</summary>
    public long? ClockBaseMs { get; init; }

    /// <summary>True for Apache Kafka, an older release, and a node that compares no clocks.</summary>
    public bool SendsNoTime { get; init; }

    /// <summary>The polls since its last response, without those in which this node had no quorum leader.</summary>
    public int SilentRounds { get; init; }
}

/// <summary>A node that does not respond.</summary>
/// <param name="SinceMs">The time of its last response, or of the first attempt if there was none.</param>
/// <param name="Status">The result of the last attempt.</param>
internal sealed record PeerSilence(int Node, long SinceMs, RpcStatus Status);
