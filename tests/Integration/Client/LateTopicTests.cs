using System.Text.RegularExpressions;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Topics that are created or deleted after a client has started.</summary>
[Trait("Category", "Slow")]
public sealed class LateTopicTests
{
    private static readonly ConsumerOptions Options = new()
    {
        GroupId = "g",
        OffsetReset = OffsetReset.Earliest,
        HeartbeatInterval = TimeSpan.FromMilliseconds(50),
        RetryBackoff = TimeSpan.FromMilliseconds(10),
        RetryBackoffMax = TimeSpan.FromMilliseconds(20),
    };

    [Theory]
    [InlineData(OffsetReset.Earliest, false)]
    [InlineData(OffsetReset.Latest, false)]
    [InlineData(OffsetReset.Earliest, true)]
    [InlineData(OffsetReset.ByDuration, false)]
    public async Task Subscribe_BeforeTheTopicExists_ReadsItsFirstRecord(OffsetReset reset, bool byPattern)
    {
        await using KafkaTestCluster cluster = await StartAsync();
        await using KafkaConsumer consumer = cluster.CreateConsumer(
            Options with { OffsetReset = reset, OffsetResetDuration = TimeSpan.MaxValue });
        if (byPattern)
        {
            consumer.Subscribe(new Regex("^la"));
            await consumer.TopicAsync("old");
            (await consumer.PollAsync(TimeSpan.FromMilliseconds(100))).Dispose();
        }
        else
        {
            await JoinAsync(consumer, "old", "late");
        }

        await AssertReadsLateTopicAsync(cluster, consumer);
    }

    [Fact]
    public async Task Subscribe_StaticLeaderRestarted_SeesTheTopic()
    {
        await using KafkaTestCluster cluster = await StartAsync();
        await using (KafkaConsumer before = cluster.CreateConsumer(Options with { GroupInstanceId = "one" }))
        {
            await JoinAsync(before, "old", "late");
        }

        await using KafkaConsumer consumer = cluster.CreateConsumer(Options with { GroupInstanceId = "one" });
        await JoinAsync(consumer, "old", "late");

        await AssertReadsLateTopicAsync(cluster, consumer);
    }

    [Fact]
    public async Task Subscribe_OnlyAFollowerWantsTheTopic_TheLeaderSeesIt()
    {
        await using KafkaTestCluster cluster = await StartAsync();
        await using KafkaConsumer leader = cluster.CreateConsumer(Options);
        await using KafkaConsumer follower = cluster.CreateConsumer(Options);
        await JoinAsync(leader, "old");
        using CancellationTokenSource stop = new();
        Task leading = leader.PollAsync(TimeSpan.FromHours(1), stop.Token).AsTask();
        await JoinAsync(follower, "old", "late");

        await AssertReadsLateTopicAsync(cluster, follower);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leading);
    }

    [Fact]
    public async Task Send_EarlierTopicWasDeleted_CreatesItAgainOnlyForItsOwnRecord()
    {
        await using KafkaTestCluster cluster = await StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await using KafkaProducer producer = cluster.CreateProducer(new() { MetadataMaxAge = TimeSpan.Zero });
        await producer.SendAsync(new() { Topic = "old" });
        await producer.SendAsync(new() { Topic = "gone" });
        await admin.Topics.DeleteAsync("gone");
        while ((await admin.Topics.ListAsync()).Any(topic => topic.Name == "gone"))
        {
            await Task.Delay(10);
        }

        await producer.TopicAsync("old");
        await producer.SendAsync(new() { Topic = "new" });

        Assert.Equal(["new", "old"], (await admin.Topics.ListAsync()).Select(topic => topic.Name).Order());
        Assert.Equal(0, (await producer.SendAsync(new() { Topic = "gone" })).Offset);
    }

    private static async Task<KafkaTestCluster> StartAsync()
    {
        KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("old", 2);
        return cluster;
    }

    private static async Task JoinAsync(KafkaConsumer consumer, params string[] topics)
    {
        consumer.Subscribe(topics);
        while (consumer.Assigned.Count == 0)
        {
            (await consumer.PollAsync(TimeSpan.FromMilliseconds(20))).Dispose();
        }
    }

    private static async Task AssertReadsLateTopicAsync(KafkaTestCluster cluster, KafkaConsumer consumer)
    {
        await cluster.CreateTopicAsync("late");
        await cluster.ProduceAsync("late", null, "first");

        using FetchedRecords fetched = await consumer.PollAsync(Options.MetadataMaxAge / 4);

        Assert.Equal("late", Assert.Single(fetched.Partitions).Partition.Topic);
    }
}
