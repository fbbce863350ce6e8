using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Workers that stop with two hanging calls, and their successors. Each letter is a record.</summary>
[Trait("Category", "Slow")]
public sealed class WorkerHandoverTests
{
    private static readonly TopicPartition Partition = new("t", 0);

    [Theory]
    [InlineData(4096, "bfgh", "fhij")]
    [InlineData(10, "bcdefgh", "fghij")]
    public async Task Drain_CancelsCalls_OnlyTheyRepeatIfTheBrokerTakesTheList(int limit, string second, string third)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string> { ["offset.metadata.max.bytes"] = $"{limit}" },
        });
        await FillAsync(cluster, "t", "abcdefghij");

        Assert.Equal("abcdef", await RunAsync(cluster, "t", hanging: "bf"));
        Assert.Equal(second, await RunAsync(cluster, "t", hanging: "fh"));
        Assert.Equal(third, await RunAsync(cluster, "t", hanging: "ij"));
    }

    /// <summary>A restore or a mirror copies the metadata of a commit to a log that can have other records.</summary>
    [Theory]
    [InlineData("abcwxyz")]
    [InlineData("abyz")]
    public async Task Commit_IsCopiedToADifferentLog_NothingIsSkipped(string log)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await FillAsync(cluster, "t", "abcdef");
        await FillAsync(cluster, "copy", log);
        await RunAsync(cluster, "t", hanging: "bf");
        OffsetAndMetadata commit = (await admin.Groups.ListOffsetsAsync("g"))[Partition];
        Assert.NotEmpty(commit.Metadata);

        await admin.Groups.AlterOffsetsAsync(
            "g", new Dictionary<TopicPartition, OffsetAndMetadata> { [new("copy", 0)] = commit });

        Assert.Equal(log[1..], await RunAsync(cluster, "copy", hanging: "yz"));
    }

    [Fact]
    public async Task Commit_IsCopiedToAnotherGroup_NothingIsSkipped()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await FillAsync(cluster, "t", "abcdef");
        await RunAsync(cluster, "t", hanging: "bf");

        await admin.Groups.AlterOffsetsAsync("other", await admin.Groups.ListOffsetsAsync("g"));

        Assert.Equal("bcdef", await RunAsync(cluster, "t", hanging: "bf", group: "other"));
    }

    [Fact]
    public async Task LastCommit_MeetsARebalance_IsRepeatedAndHasTheLeaderEpoch()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await FillAsync(cluster, "t", "abcdef");
        cluster.Faults.Fail(ApiKey.OffsetCommit, ErrorCode.RebalanceInProgress, times: 2);

        await RunAsync(cluster, "t", hanging: "bf");

        OffsetAndMetadata commit = (await admin.Groups.ListOffsetsAsync("g"))[Partition];
        Assert.Equal((1, 0), (commit.Offset, commit.LeaderEpoch));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task PlainConsumer_CommitsWithoutAFinishedRecord_CommitHasTheLeaderEpoch(bool startsAtEnd)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await FillAsync(cluster, "t", "ab");
        OffsetReset reset = startsAtEnd ? OffsetReset.Latest : OffsetReset.Earliest;
        await using (KafkaConsumer consumer = KafkaConsumer.Create(
            new() { BootstrapServers = cluster.BootstrapServers, GroupId = "g", OffsetReset = reset }))
        {
            consumer.Assign([Partition]);
            await Wait.UntilAsync(async () => await HasFailedAsync(consumer) || consumer.Position(Partition) == 2);
        }

        Assert.Equal(
            new OffsetAndMetadata(startsAtEnd ? 2 : 0, LeaderEpoch: 0),
            (await admin.Groups.ListOffsetsAsync("g"))[Partition]);

        static async Task<bool> HasFailedAsync(KafkaConsumer consumer) => await Record.ExceptionAsync(
            () => consumer.ConsumeOnePollAsync((_, _) => throw new FormatException(), TimeSpan.FromSeconds(0.1)))
            is FormatException;
    }

    private static async Task FillAsync(KafkaTestCluster cluster, string topic, string letters)
    {
        await cluster.CreateTopicAsync(topic);
        foreach (char letter in letters)
        {
            await cluster.ProduceAsync(topic, null, $"{letter}");
        }
    }

    /// <summary>Runs a worker until both of its slots hang, and returns the letters of all its calls.</summary>
    private static async Task<string> RunAsync(
        KafkaTestCluster cluster, string topic, string hanging, string group = "g")
    {
        ConsumerOptions consumer = new() { BootstrapServers = cluster.BootstrapServers, GroupId = group };
        ResilientConsumerOptions options = new()
        {
            Consumer = consumer with { OffsetReset = OffsetReset.Earliest, AutoCommitInterval = TimeSpan.FromHours(1) },
            Topics = [topic],
            RetryDelays = [],
            MaxConcurrency = 2,
            DrainTimeout = TimeSpan.Zero,
        };
        await using KafkaProducer producer = cluster.CreateProducer();
        using Worker worker = new(options, producer, hanging);
        await worker.StartAsync(default);
        await Wait.UntilAsync(() => hanging.All(worker.Calls.Contains));
        await worker.StopAsync(default);
        return string.Concat(worker.Calls.Order());
    }

    private sealed class Worker(ResilientConsumerOptions options, KafkaProducer producer, string hanging)
        : ResilientConsumerService<string?, string?>(
            options, producer, Deserializers.Utf8, Deserializers.Utf8, NullLogger.Instance)
    {
        public ConcurrentQueue<char> Calls { get; } = [];

        protected override ValueTask HandleAsync(TypedRecord<string?, string?> record, CancellationToken stopping)
        {
            char letter = record.Value![0];
            Calls.Enqueue(letter);
            return new(Task.Delay(hanging.Contains(letter) ? Timeout.Infinite : 0, stopping));
        }
    }
}
