using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Sharing;

/// <summary>A partition with its topic id, which distinguishes a recreated topic.</summary>
internal readonly record struct SharedPartition(Uuid TopicId, TopicPartition Name)
{
    /// <summary>Returns a key with which a set finds the partition that a response names by its topic id.</summary>
    public static SharedPartition KeyOf(Uuid topicId, int index) => new(topicId, new("", index));

    public bool Equals(SharedPartition other) => TopicId == other.TopicId && Name.Partition == other.Name.Partition;

    public override int GetHashCode() => HashCode.Combine(TopicId, Name.Partition);
}
