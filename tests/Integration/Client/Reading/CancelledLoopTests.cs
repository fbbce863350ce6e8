using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client.Reading;

public sealed class CancelledLoopTests
{
    [Fact]
    public async Task Close_WithAListenerThatCommits_LeavesOutTheRecordInHand()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("orders");
        foreach (string value in (string[])["done", "interrupted", "unread"])
        {
            await cluster.ProduceAsync("orders", "alice", value);
        }

        Assert.Equal(1, await InterruptAsync(cluster, after: 1));
        Assert.Equal(1, await InterruptAsync(cluster, after: 0));
    }

    /// <summary>Returns the offset of the record whose work was cancelled.</summary>
    private static async Task<long> InterruptAsync(KafkaTestCluster cluster, int after)
    {
        using CancellationTokenSource stop = new(Wait.Timeout);
        await using KafkaConsumer consumer = KafkaConsumer.Create(new()
        {
            BootstrapServers = cluster.BootstrapServers,
            GroupId = "billing",
            OffsetReset = OffsetReset.Earliest,
        });
        consumer.Subscribe("orders", new Committing());
        await using IAsyncEnumerator<ConsumerRecord> records = consumer.ReadAsync(stop.Token).GetAsyncEnumerator();
        for (int i = 0; i <= after; i++)
        {
            await records.MoveNextAsync();
        }

        await stop.CancelAsync();
        return records.Current.Offset;
    }

    private sealed class Committing : IRebalanceListener
    {
        public ValueTask OnRevokedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions) =>
            new(consumer.CommitAsync());
    }
}
