using System.IO.Hashing;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Operations;

/// <summary>A hash by which Kafka's clients choose the partition of a key, which is the hash modulo the number of
/// partitions.</summary>
internal sealed class KeyHash : IPartitioner
{
    private const uint FnvOffset = 2_166_136_261;
    private const uint FnvPrime = 16_777_619;

    private readonly Func<ReadOnlySpan<byte>, uint> _hash;

    private KeyHash(string name, string clients, Func<ReadOnlySpan<byte>, uint> hash)
    {
        Name = name;
        Clients = clients;
        _hash = hash;
    }

    public static KeyHash Default { get; } =
        new("murmur2", "Java, KRaftSharp", key => (uint)Murmur2.Hash(key) & int.MaxValue);

    /// <summary>The default comes first.</summary>
    public static KeyHash[] All { get; } =
    [
        Default, new("crc32", "librdkafka, Confluent.Kafka", Crc32.HashToUInt32), new("fnv1a", "Sarama", Fnv1A),
    ];

    public string Name { get; }

    /// <summary>The clients that use this hash by default.</summary>
    public string Clients { get; }

    public static KeyHash? Find(string? name) => Array.Find(All, hash => hash.Name == name);

    public uint Of(ReadOnlySpan<byte> key) => _hash(key);

    public int PartitionOf(ReadOnlySpan<byte> key, int partitions) => (int)(Of(key) % (uint)partitions);

    public int? Choose(in ProducerRecord record, TopicView topic) =>
        record.Key is { } key ? PartitionOf(key.Span, topic.Partitions.Count) : null;

    // Sarama and librdkafka read the hash as a signed number, and drop its sign.
    private static uint Fnv1A(ReadOnlySpan<byte> key)
    {
        uint hash = FnvOffset;
        foreach (byte one in key)
        {
            hash = (hash ^ one) * FnvPrime;
        }

        return (uint)Math.Abs((long)(int)hash);
    }
}
