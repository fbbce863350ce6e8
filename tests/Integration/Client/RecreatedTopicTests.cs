using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

public sealed class RecreatedTopicTests
{
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task Member_TopicIsCreatedAgain_NeitherCommitsNorKeepsItsOldPosition(GroupProtocol protocol)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = cluster.BootstrapServers });
        await using KafkaConsumer consumer = KafkaConsumer.Create(new()
        {
            BootstrapServers = cluster.BootstrapServers,
            GroupId = "g",
            GroupProtocol = protocol,
            OffsetReset = OffsetReset.Earliest,
            EnableAutoCommit = false,
            MaxPollRecords = 1,
        });
        await FillAsync(1);
        consumer.Subscribe("t");
        await NextOffsetAsync();
        await admin.Topics.DeleteAsync("t");
        await FillAsync(2);

        await consumer.CommitAsync();

        Assert.Empty(await admin.Groups.ListOffsetsAsync("g"));
        Assert.Equal(1, await NextOffsetAsync());

        async Task FillAsync(int records)
        {
            await cluster.CreateTopicAsync("t", partitions: 1);
            await using KafkaProducer producer = cluster.CreateProducer();
            for (int sent = 0; sent < records; sent++)
            {
                await producer.SendAsync(new() { Topic = "t", Value = "tea"u8.ToArray() });
            }
        }

        async Task<long> NextOffsetAsync()
        {
            using FetchedRecords fetched = await consumer.PollAsync(Wait.Timeout);
            return Assert.Single(fetched.Partitions).NextOffset;
        }
    }
}
