using System.IO.Hashing;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Testing.Records;

/// <summary>Chooses the partition of a key as librdkafka's <c>consistent_random</c> does.</summary>
internal sealed class Crc32Partitioner : IPartitioner
{
    public int? Choose(in ProducerRecord record, TopicView topic) =>
        record.Key is { IsEmpty: false } key ? (int)(Crc32.HashToUInt32(key.Span) % topic.Partitions.Count) : null;
}
