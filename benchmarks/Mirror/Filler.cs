using Confluent.Kafka;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Mirror;

/// <summary>Writes records of one size with librdkafka.</summary>
internal static class Filler
{
    public const int RecordBytes = 1000;

    public static byte[] Value { get; } = [.. Enumerable.Repeat((byte)'x', RecordBytes)];

    public static IProducer<Null, byte[]> ProducerFor(Side side, double lingerMs) => new ProducerBuilder<Null, byte[]>(
        new ProducerConfig { BootstrapServers = side.Servers, EnableIdempotence = true, LingerMs = lingerMs }).Build();

    /// <summary>Writes one record for each item.</summary>
    public static void Send(Side side, IEnumerable<TopicPartition> partitions)
    {
        using IProducer<Null, byte[]> producer = ProducerFor(side, lingerMs: 5);
        foreach (TopicPartition[] some in partitions.Chunk(50_000))
        {
            Array.ForEach(some, partition => producer.Produce(partition, new() { Value = Value }));
            producer.Flush(CancellationToken.None);
        }
    }
}
