using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Producer;

/// <summary>Chooses a record's partition. In order of precedence: the explicit partition, the custom partitioner,
/// murmur2 of the key (as in Java), the sticky partition.</summary>
internal static class PartitionSelector
{
    /// <exception cref="KafkaException">The topic has no such partition.</exception>
    public static PartitionQueue Choose(
        in ProducerRecord record, TopicRoute route, int recordBytes, ProducerOptions options)
    {
        if ((record.Partition ?? options.Partitioner?.Choose(record, route.Topic)) is { } given)
        {
            return (uint)given < (uint)route.Count ? route.QueueOf(given) : throw Unknown(route);
        }

        bool usesMurmur = options is { IgnoreKeys: false, Partitioner: not Crc32Partitioner };
        return route.QueueOf(record.Key is { } key && usesMurmur
            ? Murmur2.PartitionOf(key.Span, route.Count)
            : route.Sticky.Choose(route, recordBytes));
    }

    private static KafkaException Unknown(TopicRoute route) =>
        new(ErrorCode.UnknownTopicOrPartition, $"topic '{route.Topic.Name}' has partitions 0 to {route.Count - 1}");
}
