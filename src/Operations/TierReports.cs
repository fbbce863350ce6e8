using KRaftSharp.Client;
using KRaftSharp.Protocol;

namespace KRaftSharp.Operations;

/// <summary>The sizes of tiered partitions that several brokers have reported.</summary>
public static class TierReports
{
    /// <summary>Returns the sizes by partition. While the leadership of a partition moves, two brokers can report it,
    /// and the last report wins.</summary>
    public static Dictionary<TopicPartition, TierSizes> Merge(IEnumerable<TierSizes> reported)
    {
        Dictionary<TopicPartition, TierSizes> sizes = [];
        foreach (TierSizes one in reported)
        {
            sizes[new TopicPartition(one.Topic, one.Partition)] = one;
        }

        return sizes;
    }
}
