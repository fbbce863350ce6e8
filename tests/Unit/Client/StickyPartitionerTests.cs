using KRaftSharp.Client.Producer;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>Keyless records fill one partition's batch, then switch to another partition.</summary>
public sealed class StickyPartitionerTests
{
    /// <summary>After a partition switch the old batch gets no more records, so it must not linger.</summary>
    [Fact]
    public async Task Send_MoreThanABatchWithoutKeys_LeavesNoFullBatchLingering()
    {
        const int Records = 160;
        const int OfTheLastBatches = 32;
        ProducerOptions options = new()
        {
            BootstrapServers = "broker:1",
            BatchSize = 16 * 1024,
            Linger = TimeSpan.FromMinutes(1),
        };
        ModelCluster cluster = new(seed: 3, partitions: 6, faulty: false);
        await using KafkaProducer producer = KafkaProducer.Create(options, cluster.Runtime);
        ProducerRecord record = new() { Topic = ModelCluster.Topic, Value = new byte[1000] };
        List<Task<RecordMetadata>> sent = [];
        for (int i = 0; i < Records; i++)
        {
            sent.Add(producer.SendAsync(record).AsTask());
        }

        await Task.WhenAll(sent.Take(Records - OfTheLastBatches)).WaitAsync(TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task Send_MorePartitionsThanCandidates_UsesAll()
    {
        ModelCluster cluster = new(seed: 3, partitions: 100, faulty: false);
        await using KafkaProducer producer = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = "broker:1", BatchSize = 100 }, cluster.Runtime);
        ProducerRecord record = new() { Topic = ModelCluster.Topic, Value = new byte[100] };

        RecordMetadata[] sent = await Task.WhenAll(
            Enumerable.Range(0, 2500).Select(_ => producer.SendAsync(record).AsTask()));

        Assert.Equal(100, sent.DistinctBy(each => each.Partition).Count());
    }
}
