using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>The last reading of another node's clock: one row of the table that <see cref="PeerWatch"/>
/// publishes.</summary>
internal sealed record PeerClock(int Node)
{
    /// <summary>The other node's wall-clock time minus this node's monotonic time, or null if it has not told its time.
    /// Adding the monotonic time to it gives that node's present time.</summary>
    public long? ClockBaseMs { get; init; }

    /// <summary>True for Apache Kafka, and for a node that compares no clocks.</summary>
    public bool SendsNoTime { get; init; }

    /// <summary>The polls since its last response, without those in which this node had no quorum leader.</summary>
    public int SilentRounds { get; init; }
}

/// <summary>A node that does not respond.</summary>
/// <param name="SinceMs">The time of its last response, or of the first attempt if there was none.</param>
/// <param name="Status">The result of the last attempt.</param>
internal sealed record PeerSilence(int Node, long SinceMs, RpcStatus Status);
