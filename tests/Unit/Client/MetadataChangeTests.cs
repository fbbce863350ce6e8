using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>Calls of a client that has cached a topic, after the cluster has changed.</summary>
public sealed class MetadataChangeTests
{
    private const string Topic = ModelCluster.Topic;

    private static readonly ConsumerOptions Options = new()
    {
        BootstrapServers = "broker:1",
        RetryBackoff = TimeSpan.FromMilliseconds(1),
        RetryBackoffMax = TimeSpan.FromMilliseconds(4),
    };

    private readonly ModelCluster _cluster = new(1, 2, faulty: false) { VisiblePartitions = 1 };

    [Fact]
    public async Task Topic_PartitionAdded_ListsItUnlessTheProducersCacheIsYoung()
    {
        ProducerOptions options = new() { BootstrapServers = "broker:1" };
        await using KafkaConsumer consumer = KafkaConsumer.Create(Options, _cluster.Runtime);
        await using KafkaProducer young = KafkaProducer.Create(options, _cluster.Runtime);
        await using KafkaProducer old =
            KafkaProducer.Create(options with { MetadataMaxAge = TimeSpan.Zero }, _cluster.Runtime);
        Assert.Equal((1, 1, 1), await CountAsync());

        _cluster.VisiblePartitions = 2;

        Assert.Equal((2, 1, 2), await CountAsync());

        async Task<(int, int, int)> CountAsync() => (
            (await consumer.TopicAsync(Topic)).Partitions.Count, (await young.TopicAsync(Topic)).Partitions.Count,
            (await old.TopicAsync(Topic)).Partitions.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task EndOffsets_PartitionAddedAndBrokersAway_Retries(int lostRequests)
    {
        TopicPartition added = new(Topic, 1);
        await using KafkaConsumer consumer = KafkaConsumer.Create(Options, _cluster.Runtime);
        await consumer.TopicAsync(Topic);

        (_cluster.VisiblePartitions, _cluster.LostRequests) = (2, lostRequests);

        Assert.Equal(0, (await consumer.EndOffsetsAsync([added]))[added].Offset);
    }
}
