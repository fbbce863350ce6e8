using System.IO.Hashing;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Client.Producer;

/// <summary>Puts each key into the same partition as <c>consistent_random</c>, the default of librdkafka and
/// Confluent.Kafka. As there, records with an empty key are spread like those without one.</summary>
public sealed class Crc32Partitioner : IPartitioner
{
    public int? Choose(in ProducerRecord record, TopicView topic) => record.Key is { IsEmpty: false } key
        ? (int)(Crc32.HashToUInt32(key.Span) % (uint)topic.Partitions.Count)
        : null;
}
