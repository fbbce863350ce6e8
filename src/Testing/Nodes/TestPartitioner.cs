namespace KRaftSharp.Testing;

/// <summary>The hash by which a key finds its partition. Clients differ in it.</summary>
public enum TestPartitioner
{
    /// <summary>The default of Java's client and of ours.</summary>
    Murmur2,

    /// <summary>The default of Confluent.Kafka and librdkafka.</summary>
    Crc32,
}
