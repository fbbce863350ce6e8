namespace KRaftSharp.Client;

internal static class TopicPartitionExtensions
{
    /// <summary>Groups partitions by topic.</summary>
    public static IEnumerable<(string Topic, IEnumerable<int> Partitions)> ByTopic(
        this IEnumerable<TopicPartition> partitions) => partitions.GroupBy(partition => partition.Topic).Select(
            topic => (topic.Key, topic.Select(partition => partition.Partition)));
}
