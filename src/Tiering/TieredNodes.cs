using KRaftSharp.Broker.Node;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering;

internal static class TieredNodes
{
    /// <summary>Returns the numbers of a node's tiered storage, or null without it.</summary>
    public static TierStats? TierStats(this KafkaNode node) => node.Part<TieringPart>()?.Stats;
}
