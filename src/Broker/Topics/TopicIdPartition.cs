using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Topics;

/// <summary>A partition of a topic, by id. Ordered by topic, then partition.</summary>
internal readonly record struct TopicIdPartition(Uuid TopicId, int Partition) : IComparable<TopicIdPartition>
{
    public int CompareTo(TopicIdPartition other)
    {
        int byTopic = TopicId.CompareTo(other.TopicId);
        return byTopic != 0 ? byTopic : Partition.CompareTo(other.Partition);
    }
}
