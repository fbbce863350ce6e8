using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Liveness;

/// <summary>A node's sign of life, which <see cref="SilenceDetector"/> explains. It travels as a tagged field of a
/// BeginQuorumEpoch message without topics. That API needs ClusterAction, and Apache Kafka rejects the empty request
/// without any effect.</summary>
/// <param name="BrokerEpoch">The epoch of the sender's broker registration, or -1.</param>
/// <param name="LeaderEpoch">The epoch in which the sender leads the quorum, or -1.</param>
/// <param name="TimeoutMs">The silence that the sender asks the others to tolerate.</param>
/// <param name="Suspects">The nodes that the sender no longer hears.</param>
internal sealed record Pulse(int NodeId, long BrokerEpoch, int LeaderEpoch, int TimeoutMs, int[] Suspects)
{
    /// <summary>The first version of BeginQuorumEpoch with tagged fields.</summary>
    public const short Version = 1;

    /// <summary>The nodes that the sender hears on an open connection.</summary>
    public int[] Connected { get; init; } = [];

    /// <summary>The voters whose response to the sender's previous pulse has arrived.</summary>
    public int[] Responded { get; init; } = [];

    /// <summary>Returns null if the fields hold no valid pulse.</summary>
    public static Pulse? Read(TaggedFields? fields) =>
        OwnMessages.Pulse.Read(fields) is [int id, int high, int low, int leaderEpoch, int timeoutMs, .. var suspects]
            ? new Pulse(id, ((long)high << 32) | (uint)low, leaderEpoch, timeoutMs, suspects)
            {
                Connected = OwnMessages.PulseConnected.Read(fields) ?? [],
                Responded = OwnMessages.PulseResponded.Read(fields) ?? [],
            }
            : null;

    public TaggedFields ToFields()
    {
        TaggedFields fields = OwnMessages.Pulse.ToFields(
            [NodeId, (int)(BrokerEpoch >> 32), (int)BrokerEpoch, LeaderEpoch, TimeoutMs, .. Suspects]);
        OwnMessages.PulseConnected.ToFields(Connected, fields);
        return OwnMessages.PulseResponded.ToFields(Responded, fields);
    }
}
